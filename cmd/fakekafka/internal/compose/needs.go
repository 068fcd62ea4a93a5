package compose

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

var (
	hostName    = regexp.MustCompile(`^[a-z0-9_][a-z0-9_.-]*$`)
	hostAndPort = regexp.MustCompile(`[\w.-]+:\d+`)
)

// names returns the host names of a service in its networks, in lower case.
func (s *service) names() []string {
	s = s.network()
	names := []string{s.Name, s.ContainerName, s.Hostname}
	for _, network := range s.Networks {
		if network != nil {
			names = append(names, network.Aliases...)
		}
	}
	for i, name := range names {
		names[i] = strings.ToLower(name)
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return !hostName.MatchString(name) })
}

// linkedAs returns the names that this service's links give to another.
func (s *service) linkedAs(target *service) (names []string) {
	for _, link := range s.Links {
		if name, alias, _ := strings.Cut(strings.ToLower(link), ":"); strings.EqualFold(name, target.Name) && hostName.MatchString(alias) {
			names = append(names, alias)
		}
	}
	return names
}

// dial is an address of another service that a service has in its settings.
type dial struct {
	from *service
	port int32 // 0 for a fixed IP address, whose ports cannot be served
}

// findDials notes which services have the address of another in their variables or their command.
func (p *project) findDials() {
	byHost := map[string][]*service{}
	for _, s := range p.filter(func(s *service) bool { return s.active }) {
		for _, name := range s.names() {
			byHost[name] = append(byHost[name], s)
		}
	}
	for _, s := range p.filter((*service).starts) {
		var found []string
		for _, c := range s.containers() {
			text := strings.Join(slices.Concat(slices.Collect(maps.Values(c.env)), c.Entrypoint, c.Command), " ")
			found = append(found, hostAndPort.FindAllString(strings.ToLower(text), -1)...)
		}
		slices.Sort(found)
		for _, text := range slices.Compact(found) {
			at := parseAddress(text)
			for _, target := range byHost[at.host] {
				if target != s && s.network().sharesNetwork(target.network()) {
					target.dials = append(target.dials, dial{s, at.port})
				}
			}
		}
	}
	for _, u := range p.fixedUses() {
		u.owner.dials = append(u.owner.dials, dial{from: u.user})
	}
}

// dialer returns a remaining service that has an address of this one in its settings, or nil. The
// port 0 stands for any.
func (s *service) dialer(port int32) *service {
	for _, d := range s.dials {
		if (port == 0 || d.port == port) && d.from.role != zooKeeperRole && !d.from.isRemoved() {
			return d.from
		}
	}
	return nil
}

// starts reports whether "docker compose up" would start the service.
func (s *service) starts() bool { return s.active || len(s.Profiles) == 0 }

// isServed reports whether the service is a broker or a registry that is replaced.
func (s *service) isServed() bool {
	return s.active && (s.role == brokerRole || s.role == registryRole && s.group != nil)
}

// isRemoved reports whether the override disables the service.
func (s *service) isRemoved() bool { return s.stranded || s.summary().Status != Left }

// warnOfNeeds warns about the services that cannot run while containers cannot reach the clusters.
func (p *project) warnOfNeeds() {
	dials := map[[2]*service]bool{}
	for _, target := range p.filter((*service).isServed) {
		for _, d := range target.dials {
			dials[[2]*service{d.from, target}] = true
		}
	}
	for _, s := range p.filter(func(s *service) bool { return s.active && s.NetworkMode != "host" && !s.isRemoved() }) {
		needed := p.filter(func(target *service) bool {
			_, depends := s.DependsOn[target.Name]
			return depends && target.isServed() || dials[[2]*service{s, target}]
		})
		if len(needed) > 0 {
			s.warn("in a container it cannot reach %s; add -compose-containers", namesOf(needed))
		}
	}
}

// leaveSetup lets the services that stay in Docker create their own topics. Their commands would fail
// if the topics existed.
func (g *group) leaveSetup() {
	g.actions = slices.DeleteFunc(g.actions, func(a ownedAction) bool {
		s := a.owner
		isReplaced := s.node != nil || s.isServed()
		return a.topic != nil && !isReplaced && (s.role != setupRole || s.setup.incomplete || s.setup.opaque || s.setup.keepsRunning() != "")
	})
}
