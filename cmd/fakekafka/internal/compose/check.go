package compose

import (
	"cmp"
	"fmt"
	"log/slog"
	"slices"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/security/authn"
)

// keepServable leaves the clusters that cannot be served to the user, and returns the others. It
// fails if none remains, or if the user has asked for such a cluster by name.
func (p *project) keepServable(groups []*group, o Options) (kept []*group, first error) {
	errs := map[*group]error{}
	for _, g := range groups {
		if errs[g] = g.check(o); errs[g] == nil {
			kept = append(kept, g)
		}
		first = cmp.Or(first, errs[g])
	}
	if len(kept) == 0 || first != nil && len(o.Services) > 0 {
		return nil, first
	}
	for _, g := range groups {
		if errs[g] != nil {
			o.Log.Warn(fmt.Sprintf("%v; the cluster of %s is not served", errs[g], namesOf(g.brokers)))
			p.leave(g)
		}
	}
	return kept, nil
}

// leave makes the services of a cluster like any others that the user starts.
func (p *project) leave(g *group) {
	for _, a := range g.actions {
		a.owner.setup.incomplete = true
	}
	for _, s := range p.filter(func(s *service) bool { return s.group == g }) {
		if s.group = nil; s.role != setupRole && s.role != other {
			s.role, s.unserved, s.messages = other, true, nil
		}
	}
}

// check returns the reason why a cluster cannot be served. It removes the listeners that cannot.
func (g *group) check(o Options) error {
	for _, s := range g.brokers {
		if err := cmp.Or(s.node.err, g.finishRedpanda(s)); err != nil {
			return serviceError(s, "%v", err)
		}
	}
	return cmp.Or(g.checkBrokers(), g.dropUnsupportedListeners(o))
}

func (g *group) checkBrokers() error {
	owners, count := map[int32]*service{}, 0
	for _, s := range g.brokers {
		count += min(s.GetScale(), maxBrokers+1)
		switch id := s.node.id; {
		case id != noID && owners[id] != nil:
			return serviceError(s, "it has the node ID %d of %s, which is in the same cluster", id, owners[id].Name)
		case id != noID && s.GetScale() > 1:
			return serviceError(s, "its %d replicas all have the node ID %d", s.GetScale(), id)
		case count > maxBrokers:
			return serviceError(s, "its cluster has more than %d brokers", maxBrokers)
		}
		owners[s.node.id] = s
	}
	return nil
}

// dropUnsupportedListeners removes the listeners whose security or settings fakekafka cannot provide.
// It fails if the host has no other, because a listener for containers may be less secure.
func (g *group) dropUnsupportedListeners(o Options) error {
	forHost := g.chooseListeners()
	if len(forHost) == 0 {
		return serviceError(g.brokers[0], "it has no listener for clients")
	}
	c := g.newCluster(o)
	protocolOf, errs := map[string]string{}, map[string]error{}
	for _, s := range g.brokers {
		for _, e := range s.node.endpoints {
			switch protocol, seen := protocolOf[e.name]; {
			case errs[e.name] != nil:
			case !seen && len(protocolOf) == listener.MaxListeners:
				return serviceError(s, "its cluster has more than %d listeners", listener.MaxListeners)
			case !seen:
				if protocolOf[e.name], errs[e.name] = e.protocol, e.err; e.err == nil {
					errs[e.name] = c.checkListener(e, o.Flags)
				}
			case protocol != e.protocol:
				errs[e.name] = fmt.Errorf("the listener %s uses %s on one broker and %s on another", e.name, protocol, e.protocol)
			default:
				errs[e.name] = e.err
			}
		}
	}
	if !slices.ContainsFunc(forHost, func(l listener.Spec) bool { return errs[l.Name] == nil }) {
		return serviceError(g.brokers[0], "%v", errs[forHost[0].Name])
	}
	for _, s := range g.brokers {
		s.node.endpoints = slices.DeleteFunc(s.node.endpoints, func(e endpoint) bool {
			report := s.note
			if s.project.containers || slices.ContainsFunc(forHost, func(l listener.Spec) bool { return l.Name == e.name }) {
				report = s.warn
			}
			if errs[e.name] != nil {
				report("listener %s is not served: %v", e.name, errs[e.name])
			}
			return errs[e.name] != nil
		})
	}
	return nil
}

// checkListener returns the reason why the cluster could not start with only this listener, or nil.
func (c *Cluster) checkListener(e endpoint, flags clusterspec.Spec) error {
	// The flags for TLS and SASL may be meant for other listeners.
	flags = flags.Without(!listener.Protocol(e.protocol).TLS(), !listener.Protocol(e.protocol).SASL())
	only := []listener.Spec{{Name: e.name, Protocol: e.protocol}}
	spec, err := c.settings.Describe(clusterspec.Spec{Version: c.Version, Listeners: only}, c.image, flags, slog.New(slog.DiscardHandler))
	if err := cmp.Or(err, spec.Validate()); err != nil {
		return err
	}
	values := spec.Values()
	r, _ := release.Find(c.Version) // nil for the default release
	defaults, _ := config.NewDefaults(config.For(r), nil)
	if _, err := config.New(config.Start{Static: values, Defaults: defaults, PerBroker: map[int32]map[string]string{0: nil}}); err != nil {
		return err
	}
	listeners, err := listener.Resolve(listener.Options{Config: values, Named: only})
	if err != nil {
		return err
	}
	_, err = authn.NewRealm(authn.Options{ListenerTLS: spec.Stores, Release: r}, listeners, values, nil)
	return err
}
