package server

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/load"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/subjects"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

// StartRegistry starts a registry and registers its files. The registry ends with the cluster. It is
// nil if r is not enabled.
func StartRegistry(k *fakekafka.Cluster, r clusterspec.Registry) (*schemaregistry.Registry, error) {
	if !r.Enabled() {
		return nil, nil
	}
	opts := []schemaregistry.Option{schemaregistry.Listen(r.Addr)}
	if r.Compatibility != "" {
		opts = append(opts, schemaregistry.Compatibility(strings.TrimSpace(r.Compatibility)))
	}
	if r.AllowInvalidAvro != nil && *r.AllowInvalidAvro {
		opts = append(opts, schemaregistry.AllowInvalidAvro())
	}
	for _, hosts := range r.Hosts {
		opts = append(opts, schemaregistry.AllowHosts(textfmt.SplitTrimmed(hosts, ",")...))
	}
	for _, user := range r.Users {
		name, password, _ := strings.Cut(user, ":")
		opts = append(opts, schemaregistry.BasicAuth(name, password))
	}
	registry, err := schemaregistry.New(k, opts...)
	if err != nil {
		return nil, fmt.Errorf("cannot start the schema registry: %w", errors.Unwrap(err))
	}
	if err := registry.LoadFiles(r.Files...); err != nil {
		return nil, fmt.Errorf("-schema %w", errors.Unwrap(err))
	}
	return registry, nil
}

// startRegistry starts the registry of the current cluster. After a reset it keeps its address.
func (s *Server) startRegistry() error {
	r := s.Spec.Registry
	if s.RegistryURL != nil {
		host, _, _ := net.SplitHostPort(r.Addr)
		r.Addr = net.JoinHostPort(host, s.RegistryURL.Port())
	}
	if s.DataDir != "" { // for Abandon
		s.beforeRegistry = recordsByTopic(s.cluster)
	}
	registry, err := StartRegistry(s.cluster, r)
	if r.Enabled() {
		info, _ := s.cluster.Topic(schemas.Topic).Describe() // a missing topic has no records
		s.schemaRecords = load.OffsetsUsed(info)
	}
	if registry != nil && s.RegistryURL == nil {
		s.RegistryURL, err = url.Parse(registry.URL())
	}
	return err
}

// WarnOfSubjects warns of the subjects whose names nearly match a topic.
func WarnOfSubjects(k *fakekafka.Cluster, log *slog.Logger) {
	registry := core.Of(k).Registry()
	if registry == nil {
		return
	}
	var names []string
	for _, subject := range registry.Subjects() {
		names = append(names, subject.Name)
	}
	for _, m := range subjects.Mismatches(names, core.Of(k).Embedded().Meta.Load().TopicNames()) {
		log.Warn(m.String())
	}
}
