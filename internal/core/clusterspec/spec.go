// Package clusterspec describes a cluster as a plain value. The command's flags, Kafka's settings, a
// Compose file and the Testcontainers packages each fill a [Spec]. [Spec.Merge] combines them,
// [Spec.Validate] checks the result, and [Spec.Options] turns it into the options of a cluster.
package clusterspec

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/security/certs"
)

// Spec describes a cluster. A zero field stands for the default.
type Spec struct {
	Version   string // a release of Apache Kafka
	ID        string
	ZooKeeper *bool    // whether it stands for a cluster in ZooKeeper mode
	Size      int      // the number of brokers
	Brokers   []Broker // if they have their own IDs, in ascending order
	Racks     []string // one for each broker

	Listeners         []listener.Spec // in addition to those of the setting "listeners"
	Listen, Advertise string          // replace the addresses of the first listener
	Mirrors           []listener.Mirror

	TLS    TLS
	Stores map[string]certs.Identity // from key stores and trust stores, by the name of the listener
	Users  []authn.Account           // one without a mechanism has all; a later one replaces an earlier one
	OAuth  bool
	Tokens map[string]string // the users by token; if it is empty, OAuth accepts any unsigned JWT

	ImmediateAutoCreate bool
	Container           bool // a Compose file or the variables of an image describe it

	Topics   []Topic
	Registry Registry
	Settings map[string]Setting
	Extra    []fakekafka.Option // for what only one source can say, such as a seed
}

// Broker is a broker with its own ID and ports.
type Broker struct {
	Source  string // the Compose service
	ID      int32
	Rack    string
	LogDirs string           // replaces the setting log.dirs
	Ports   map[string]int32 // by the name of the listener; 0 for a free port
}

// TLS applies to all listeners that use TLS.
type TLS struct {
	On, Mutual     bool
	certs.Identity        // what is missing is generated
	Dir            string // keeps the generated CA
}

// Registry describes a schema registry. Options does not start it.
type Registry struct {
	Source              string // the Compose service
	Addr, Compatibility string
	Files, Hosts, Users []string
	AllowInvalidAvro    *bool
}

// Enabled reports whether there is a registry.
func (r Registry) Enabled() bool {
	return r.Addr+r.Compatibility != "" || len(r.Files)+len(r.Hosts)+len(r.Users) > 0 || r.AllowInvalidAvro != nil && *r.AllowInvalidAvro
}

// Setting is the value of one of Kafka's broker settings.
type Setting struct {
	Value  string
	Source string // a file, variable or property; empty for a flag
}

// UsesSASL reports whether there are users or tokens.
func (s Spec) UsesSASL() bool { return s.OAuth || len(s.Users) > 0 }

// Without returns s without what asks for TLS, or for SASL.
func (s Spec) Without(tls, sasl bool) Spec {
	if tls {
		s.TLS = TLS{}
	}
	if sasl {
		s.Users, s.OAuth, s.Tokens = nil, false, nil
	}
	return s
}

// Values returns the settings without their sources.
func (s Spec) Values() map[string]string {
	values := map[string]string{}
	for name, setting := range s.Settings {
		values[name] = setting.Value
	}
	return values
}

// Merge returns s with everything that top sets. A topic or setting of top replaces the one with its
// name, and so does a user that has all mechanisms. Other lists are joined.
func (s Spec) Merge(top Spec) Spec {
	s.Version, s.ID = cmp.Or(top.Version, s.Version), cmp.Or(top.ID, s.ID)
	s.ZooKeeper, s.Size = cmp.Or(top.ZooKeeper, s.ZooKeeper), cmp.Or(top.Size, s.Size)
	s.Brokers, s.Racks = slices.Concat(s.Brokers, top.Brokers), slices.Concat(s.Racks, top.Racks)
	s.Listeners, s.Mirrors = slices.Concat(s.Listeners, top.Listeners), slices.Concat(s.Mirrors, top.Mirrors)
	s.Listen, s.Advertise = cmp.Or(top.Listen, s.Listen), cmp.Or(top.Advertise, s.Advertise)
	s.TLS, s.Stores = cmp.Or(top.TLS, s.TLS), mergeMaps(s.Stores, top.Stores)
	s.OAuth, s.Tokens = s.OAuth || top.OAuth, mergeMaps(s.Tokens, top.Tokens)
	s.Users = append(slices.DeleteFunc(slices.Clone(s.Users), func(a authn.Account) bool {
		return slices.ContainsFunc(top.Users, func(t authn.Account) bool { return t.User == a.User && t.Mechanism == "" })
	}), top.Users...)
	s.ImmediateAutoCreate = s.ImmediateAutoCreate || top.ImmediateAutoCreate
	s.Container = s.Container || top.Container
	s.Topics = mergeTopics(s.Topics, top.Topics)
	s.Settings, s.Extra = mergeMaps(s.Settings, top.Settings), slices.Concat(s.Extra, top.Extra)

	r, t := &s.Registry, top.Registry
	r.Addr, r.Compatibility = cmp.Or(t.Addr, r.Addr), cmp.Or(t.Compatibility, r.Compatibility)
	r.Source, r.AllowInvalidAvro = cmp.Or(t.Source, r.Source), cmp.Or(t.AllowInvalidAvro, r.AllowInvalidAvro)
	r.Files, r.Hosts, r.Users = slices.Concat(t.Files, r.Files), slices.Concat(t.Hosts, r.Hosts), slices.Concat(t.Users, r.Users)
	return s
}

func mergeMaps[V any](base, top map[string]V) map[string]V {
	merged := map[string]V{}
	maps.Copy(merged, base)
	maps.Copy(merged, top)
	return merged
}

// Validate names the source of an invalid setting, and checks the limits for all topics together.
// fakekafka.New reports all other mistakes.
func (s Spec) Validate() error {
	r, _ := release.Find(s.Version) // nil for the default release
	for _, name := range slices.Sorted(maps.Keys(s.Settings)) {
		if _, err := config.For(r).Check(name, s.Settings[name].Value); err != nil && s.Settings[name].Source != "" {
			return fmt.Errorf("%s: %w", s.Settings[name].Source, err)
		}
	}
	partitions := s.Partitions()
	return cmp.Or(CheckPartitions(partitions), checkReplicas(s.Topics, partitions))
}
