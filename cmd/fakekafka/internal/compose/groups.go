package compose

import (
	"fmt"
	"slices"
	"strings"
)

// group is the services of one cluster.
type group struct {
	brokers  []*service // at least one
	registry *service   // may be nil
	actions  []ownedAction
}

type ownedAction struct {
	action
	owner *service
}

// activate enables the named services and their profiles. If no broker is then enabled, it enables
// the only profile that has brokers.
func (p *project) activate(names []string) error {
	for _, name := range names {
		s := p.byName[name]
		if s == nil {
			return fmt.Errorf("there is no service %q; the services are %s", name, namesOf(p.services))
		}
		p.enable(s)
	}
	brokers := p.filter(func(s *service) bool { return s.role == brokerRole && s.GetScale() > 0 })
	switch {
	case len(brokers) == 0:
		return p.noBrokerError()
	case slices.ContainsFunc(brokers, func(s *service) bool { return s.active }):
	case slices.ContainsFunc(brokers, func(s *service) bool { return !slices.Equal(s.Profiles, brokers[0].Profiles) }):
		return fmt.Errorf("the brokers %s are behind different profiles; choose with -compose-service or COMPOSE_PROFILES", namesOf(brokers))
	default:
		brokers[0].note("its profile %s is enabled, because no other has a broker", brokers[0].Profiles[0])
		p.enable(brokers[0])
	}
	return nil
}

// enable activates a service, its dependencies and the services of its first profile.
func (p *project) enable(s *service) {
	services := []*service{s}
	if !s.active && len(s.Profiles) > 0 {
		services = p.filter(func(other *service) bool { return slices.Contains(other.Profiles, s.Profiles[0]) })
	}
	for _, needed := range withDependencies(services) {
		needed.active = needed.node == nil || needed.GetScale() > 0
	}
}

func withDependencies(services []*service) []*service {
	all, seen := slices.Clone(services), map[*service]bool{}
	for i := 0; i < len(all); i++ {
		for _, d := range all[i].dependencies() {
			if !seen[d] {
				all, seen[d] = append(all, d), true
			}
		}
	}
	return all
}

func (p *project) filter(keep func(*service) bool) []*service {
	return slices.DeleteFunc(slices.Clone(p.services), func(s *service) bool { return !keep(s) })
}

func namesOf(services []*service) string {
	var names []string
	for _, s := range services {
		names = append(names, s.Name)
	}
	return strings.Join(names, ", ")
}

// disjointSets joins names into sets. Each name maps to another of its set, and the last to nothing.
type disjointSets map[string]string

func (d disjointSets) root(name string) string {
	for d[name] != "" {
		name = d[name]
	}
	return name
}

func (d disjointSets) join(a, b string) {
	if a, b = d.root(a), d.root(b); a != b {
		d[a] = b
	}
}

// key identifies the server that an address means here. It is a service's name if there is one.
func (s *service) key(at address) string {
	if s.network().NetworkMode == "host" && isLoopback(at.host) {
		return fmt.Sprint("/localhost:", at.port)
	} else if found := s.find(at.host); found != nil {
		return found.Name
	}
	return "/" + strings.ToLower(at.host)
}

// group returns the clusters. Nodes are in one cluster if they name each other or the same
// controllers, or use the same path in the same ZooKeeper ensemble.
func (p *project) group() (groups []*group) {
	ensembles, clusters := disjointSets{}, disjointSets{}
	for _, s := range p.filter(func(s *service) bool { return s.active && s.role == zooKeeperRole }) {
		for _, word := range strings.FieldsFunc(s.env.Get("ZOOKEEPER_SERVERS", "ZOO_SERVERS"), func(r rune) bool { return strings.ContainsRune(" \n,;:=", r) }) {
			if peer := s.find(word); peer != nil {
				ensembles.join(s.Name, peer.Name)
			}
		}
	}
	nodes := p.filter(func(s *service) bool { return s.active && s.node != nil })
	for _, s := range nodes {
		for _, peer := range s.node.peers {
			clusters.join(s.Name, s.key(peer))
		}
		for _, server := range s.node.zooKeepers {
			clusters.join(s.Name, ensembles.root(s.key(server))+"/"+s.node.chroot)
		}
	}
	byRoot := map[string]*group{}
	for _, s := range nodes {
		if root := clusters.root(s.Name); s.role == brokerRole {
			if byRoot[root] == nil {
				byRoot[root] = new(group)
				groups = append(groups, byRoot[root])
			}
			byRoot[root].brokers = append(byRoot[root].brokers, s)
		}
	}
	for _, s := range nodes {
		s.group = byRoot[clusters.root(s.Name)]
	}
	return groups
}

// attach gives each registry and each setup command to its cluster.
func (p *project) attach(groups []*group) {
	for _, s := range p.filter(func(s *service) bool { return s.active }) {
		if s.role == registryRole {
			s.attachRegistry(groups)
		}
		for _, a := range s.setup.actions {
			g := s.clusterAt(groups, a.server, a.zooKeeper)
			if g == nil {
				s.skip("cannot tell which cluster its commands set up")
				continue
			}
			if g.actions = append(g.actions, ownedAction{a, s}); s.group == nil {
				s.group = g
			}
		}
	}
	p.warnOfUnreadSetup(groups)
}

// choose returns the clusters of the named services, and deactivates the services of the others.
func (p *project) choose(groups []*group, names []string) ([]*group, error) {
	if len(names) == 0 {
		return groups, nil
	}
	chosen := map[*group]bool{}
	for _, name := range names {
		s := p.byName[name]
		found := s.clustersItNeeds()
		if len(found) == 0 && s.looksLikeBroker() {
			return nil, serviceError(s, "%s", s.whyNoBroker())
		} else if len(found) == 0 {
			return nil, serviceError(s, "it is not part of a cluster and depends on none")
		}
		for _, g := range found {
			chosen[g] = true
		}
	}
	for _, s := range p.services {
		// A service may set up several clusters.
		setsUp := func(g *group) bool {
			return chosen[g] && slices.ContainsFunc(g.actions, func(a ownedAction) bool { return a.owner == s })
		}
		if s.group != nil && !chosen[s.group] && (s.node != nil || !slices.ContainsFunc(groups, setsUp)) {
			s.active = false
		}
	}
	return slices.DeleteFunc(groups, func(g *group) bool { return !chosen[g] }), nil
}

// clustersItNeeds returns the service's own cluster, or else those of its dependencies.
func (s *service) clustersItNeeds() (groups []*group) {
	if s.group != nil {
		return []*group{s.group}
	}
	for _, d := range withDependencies([]*service{s}) {
		if d.group != nil && !slices.Contains(groups, d.group) {
			groups = append(groups, d.group)
		}
	}
	return groups
}
