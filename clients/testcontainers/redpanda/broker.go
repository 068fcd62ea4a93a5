package redpanda

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/clients/testcontainers/internal/standin"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// The cluster properties that dockerimage.RedpandaSettings lacks and that are read here.
const (
	authorization = "kafka_enable_authorization"
	adminAuth     = "admin_api_require_auth"
)

func (o *options) build(s standin.Setup) (standin.Server, error) {
	if err := o.readEnv(s.Env); err != nil {
		return standin.Server{}, err
	}
	spec, err := o.describe()
	if err != nil {
		return standin.Server{}, err
	}
	k, err := s.NewCluster(standin.WithDefaults(spec, dockerimage.Redpanda))
	if err != nil {
		return standin.Server{}, err
	}
	users := &users{cluster: k, superusers: o.superusers}
	for name, password := range o.users {
		if err := users.create(name, password); err != nil {
			k.Close()
			return standin.Server{}, fmt.Errorf("user %q: %w", name, err)
		}
	}
	registry := &registry{cluster: k}
	handlers := map[uint16]http.Handler{registryPort: registry, adminPort: adminAPI(k, users, o.properties[adminAuth] == "true")}
	if o.registryAuth {
		handlers[registryPort] = users.require(registry, false)
	}
	return standin.Server{Cluster: k, Handlers: handlers, TLS: o.tls, Ready: []string{"Successfully started Redpanda!"}, Close: registry.close}, nil
}

// readEnv adds the bootstrap user, and rejects the other variables that Redpanda reads.
func (o *options) readEnv(env map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(env)) {
		switch {
		case name == "RP_BOOTSTRAP_USER":
			user, password, _ := strings.Cut(strings.TrimSuffix(env[name], ":"+mechanism), ":")
			if password == "" || strings.Contains(password, ":") {
				return fmt.Errorf("%s: give USER:PASSWORD, optionally followed by :%s", name, mechanism)
			}
			o.users[user] = password
		case config.Matches(name, "REDPANDA_*_ADDRESS", "REDPANDA_SEEDS"):
			return fmt.Errorf("%s: the container has one broker on localhost; use fakekafka.Start with the options Listener and Brokers", name)
		}
	}
	return nil
}

// describe converts the options and the cluster properties.
func (o *options) describe() (clusterspec.Spec, error) {
	spec := clusterspec.Spec{Version: dockerimage.RedpandaRelease, Settings: map[string]clusterspec.Setting{}}
	put := func(name, value, source string) {
		spec.Settings[name] = clusterspec.Setting{Value: value, Source: source}
	}
	dockerimage.FromRedpanda(func(name string) string { return o.properties[name] }, o.superusers, put)
	if o.tls != nil {
		spec.TLS.On, spec.TLS.Certificate = true, &o.tls.Certificates[0]
	}
	if o.sasl {
		put("sasl.enabled.mechanisms", mechanism, "")
	}
	spec.Listeners = []listener.Spec{{Name: "external", Protocol: string(listener.DefaultProtocol(spec.TLS.On, o.sasl))}}
	return spec, o.checkProperties()
}

func (o *options) checkProperties() error {
	supported := append(slices.Sorted(maps.Keys(dockerimage.RedpandaSettings)), authorization, adminAuth)
	for _, property := range slices.Sorted(maps.Keys(o.properties)) {
		switch value := o.properties[property]; {
		case (property == authorization || property == adminAuth) && value != "true" && value != "false":
			return fmt.Errorf("WithBootstrapConfig(%q, %q): give true or false", property, value)
		case !slices.Contains(supported, property) && !dockerimage.IsHarmlessInRedpanda(property, value):
			return fmt.Errorf("WithBootstrapConfig(%q): fakekafka cannot apply this property; use fakekafka.Start with the option Config, or one of %s",
				property, strings.Join(supported, ", "))
		}
	}
	return nil
}
