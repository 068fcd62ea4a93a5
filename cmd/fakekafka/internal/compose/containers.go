package compose

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// Gateway is the address of this machine on which the remaining containers reach the clusters.
type Gateway struct {
	IP     net.IP
	Local  bool                  // no other machine can connect
	Shared bool                  // the listeners for the host have the same address
	IsFree func(port int32) bool // reports whether the port can be bound now
}

// Relay is a port of the gateway whose connections go to another port.
type Relay struct {
	Port     int32
	Listener string  // "" for the registry
	Brokers  []int32 // any of them can serve a connection
}

// hostAliases are the names that Docker and Podman give to the host.
var hostAliases = []string{"host.docker.internal", "host.containers.internal"}

// insideAddress returns what a listener advertises to containers. It reports false if a container
// could not use the listener with Docker either.
func (s *service) insideAddress(name string) (_ address, ok bool) {
	e, ok := s.endpoint(name)
	at := address{e.advertised.host, cmp.Or(e.advertised.port, e.port)}
	switch {
	case !ok || e.isForHost() || e.port == 0:
		return at, false
	case slices.Contains(hostAliases, at.host):
		return at, slices.ContainsFunc(s.published(e.port), func(p hostPort) bool { return p.number == at.port })
	case slices.Contains(s.names(), strings.ToLower(at.host)):
		return at, at.port == e.port
	}
	return address{s.network().Name, e.port}, true // for an IP address, or the container's own name
}

func (s *service) endpoint(name string) (endpoint, bool) {
	i := slices.IndexFunc(s.node.endpoints, func(e endpoint) bool { return e.name == name })
	if i < 0 {
		return endpoint{}, false
	}
	return s.node.endpoints[i], true
}

// addInside adds the listeners that containers can use. Their ports are set by openGateway.
func (g *group) addInside(c *Cluster, gateway *Gateway) {
	for _, s := range g.brokers {
		for _, e := range s.node.endpoints {
			if _, ok := s.insideAddress(e.name); !ok {
				continue
			}
			i := slices.IndexFunc(c.Listeners, func(l listener.Spec) bool { return l.Name == e.name })
			if i < 0 {
				c.Listeners = append(c.Listeners, listener.Spec{Name: e.name, Protocol: e.protocol, Advertise: "localhost"})
			}
			if !slices.ContainsFunc(c.Mirrors, func(in listener.Mirror) bool { return in.Listener == e.name }) {
				c.Mirrors = append(c.Mirrors, listener.Mirror{Listener: e.name, Bind: gateway.IP.String(), Only: i < 0, Addrs: map[int32]listener.Addr{}})
			}
		}
	}
}

// claim is a port that containers may dial. The names of all services lead to one address, so the
// brokers of a cluster share a claim, and other claims on the same port conflict with it.
type claim struct {
	Relay
	cluster  *Cluster
	services []*service
	optional bool     // it serves only for checks that the port is open
	user     *service // a remaining service whose settings have the address; may be nil
	granted  bool
}

func (c *claim) String() string { return fmt.Sprint(c.services[0].Name, ":", c.Port) }

// claims returns the ports of a cluster's containers.
func (p *project) claims(c *Cluster) (all []*claim) {
	byPort := map[string]*claim{}
	add := func(s *service, name string, port int32, optional bool) *claim {
		key := fmt.Sprint(name, ":", port)
		if byPort[key] == nil {
			byPort[key] = &claim{Relay: Relay{Port: port, Listener: name}, cluster: c, optional: optional}
			all = append(all, byPort[key])
		}
		found := byPort[key]
		found.services, found.user = append(found.services, s), cmp.Or(found.user, s.dialer(port))
		return found
	}
	for _, b := range c.Brokers {
		s := p.byName[b.Source]
		for _, l := range c.Listeners {
			e, _ := s.endpoint(l.Name)
			at, usable := s.insideAddress(l.Name)
			for _, port := range slices.Compact([]int32{e.port, at.port}) {
				if port != 0 && (usable || port == e.port) {
					found := add(s, l.Name, port, !usable || port != at.port)
					found.Brokers = append(found.Brokers, b.ID)
				}
			}
		}
		if s.node.redpanda != nil && c.Registry.Source != "" && p.byName[c.Registry.Source].role == brokerRole {
			for _, port := range s.node.redpanda.registryPorts {
				add(s, "", port, false)
			}
		}
	}
	if r := c.Registry; r.Source != "" && p.byName[r.Source].role == registryRole {
		add(p.byName[r.Source], "", p.byName[r.Source].registryAddresses()[0].port, false)
	}
	return all
}

// connect decides what the containers that remain get, and returns the override for them.
func (p *project) connect(o Options, clusters []*Cluster) (*Override, error) {
	if p.findDials(); o.Gateway == nil {
		p.warnOfNeeds()
		return nil, nil
	}
	p.keepsZooKeeper = slices.ContainsFunc(p.services, func(s *service) bool { return s.role == zooKeeperRole && s.dialer(0) != nil })
	p.strand()
	p.warnOfFixedAddresses()
	if err := p.openGateway(o.Gateway, clusters); err != nil {
		return nil, err
	}
	return p.buildOverride(o.Files)
}

// gatewayPorts hands out the ports of the gateway.
type gatewayPorts struct {
	*Gateway
	taken   map[int32]string // the conflict and the way out
	yielded map[int32]func() // moves a listener for the host away from the port
}

// openGateway gives containers the ports that they dial. It fails if a service's settings have an
// address that cannot be served.
func (p *project) openGateway(gateway *Gateway, clusters []*Cluster) error {
	ports := gatewayPorts{gateway, map[int32]string{}, map[int32]func(){}}
	ports.notePublished(p.filter(func(s *service) bool { return s.starts() && !s.isRemoved() }))
	var claims []*claim
	for _, c := range clusters {
		claims = append(claims, p.claims(c)...)
		if gateway.Shared {
			ports.noteHost(p, c)
		}
	}
	rank := func(c *claim) int {
		return slices.Index([]bool{!c.optional && c.user != nil, !c.optional, true}, true)
	}
	slices.SortStableFunc(claims, func(a, b *claim) int { return rank(a) - rank(b) })
	for _, c := range claims {
		switch conflict := ports.grant(c); {
		case conflict == "" || c.optional:
		case c.user != nil:
			return serviceError(c.user, "it cannot reach %s, because %s", c, conflict)
		default:
			c.services[0].warn("containers cannot reach %s, because %s", c, conflict)
		}
	}
	for _, c := range clusters {
		ports.assign(p, c, slices.DeleteFunc(slices.Clone(claims), func(cl *claim) bool { return cl.cluster != c || !cl.granted }))
	}
	return nil
}

// notePublished notes the ports that Docker will bind on the gateway.
func (g gatewayPorts) notePublished(services []*service) {
	for _, s := range services {
		for _, p := range s.Ports {
			ip, at := net.ParseIP(p.HostIP), parseAddress(":"+p.Published)
			if p.Protocol != "udp" && (ip == nil || ip.IsUnspecified() || ip.Equal(g.IP) || g.IP.IsUnspecified()) {
				g.taken[at.port] = fmt.Sprintf("the service %s publishes port %d; publish another port for it", s.Name, at.port)
			}
		}
	}
}

// noteHost notes the ports that a cluster serves to the host. A listener that advertises a
// container's name leaves its port to the containers.
func (g gatewayPorts) noteHost(p *project, c *Cluster) {
	const conflict = "this machine's clients use port %d of the same address for %s; publish another port, or add -port 0 to move them to free ports"
	for _, b := range c.Brokers {
		for name, port := range b.Ports {
			s := p.byName[b.Source]
			g.taken[port] = fmt.Sprintf(conflict, port, s.Name)
			if _, ok := s.insideAddress(name); ok {
				g.yielded[port] = func() {
					b.Ports[name] = 0
					s.warn("containers get port %d, so this machine's clients get a free port for listener %s", port, name)
				}
			}
		}
	}
	if r := c.Registry; r.Source != "" {
		g.taken[c.registryPort] = fmt.Sprintf(conflict, c.registryPort, r.Source)
	}
}

// grant gives a claim its port, or returns the conflict.
func (g gatewayPorts) grant(c *claim) (conflict string) {
	isOwn := g.Shared && c.Listener == "" && c.cluster.registryPort == c.Port
	if yield := g.yielded[c.Port]; yield != nil && !c.optional {
		yield()
		delete(g.yielded, c.Port)
	} else if conflict = g.taken[c.Port]; conflict != "" && !isOwn {
		return conflict
	}
	if !g.IsFree(c.Port) {
		return fmt.Sprintf("another program has port %d of %s; stop it", c.Port, g.IP)
	}
	c.granted = true
	g.taken[c.Port] = fmt.Sprintf("%s has the same port, and both names lead to one address; change one of the ports, or serve one cluster with -compose-service", c)
	return ""
}

// assign sets the ports of a cluster's brokers, and its relays. A broker that shares its port gets the
// next unused one, so a client finds it again after a restart of the command.
func (g gatewayPorts) assign(p *project, c *Cluster, granted []*claim) {
	type key struct {
		listener string
		broker   int32
		port     int32
	}
	alone := map[key]bool{}
	for _, cl := range granted {
		if len(cl.Brokers) == 1 && !cl.optional {
			alone[key{cl.Listener, cl.Brokers[0], cl.Port}] = true
		} else {
			c.Relays = append(c.Relays, cl.Relay)
		}
		for _, s := range cl.services {
			if cl.Listener == "" {
				c.Registry.Hosts = append(c.Registry.Hosts, s.registryNames()...)
			}
		}
	}
	for _, in := range c.Mirrors {
		for _, b := range c.Brokers {
			s := p.byName[b.Source]
			at, usable := s.insideAddress(in.Listener)
			if !usable {
				at = address{host: s.network().Name}
			} else if !alone[key{in.Listener, b.ID, at.port}] {
				at.port = g.next(at.port)
			}
			in.Addrs[b.ID] = listener.Addr{Host: at.host, Port: at.port}
		}
	}
}

// next takes the first unused port above another, or returns 0 if there is none.
func (g gatewayPorts) next(port int32) int32 {
	for port++; port <= 65535; port++ {
		if g.taken[port] == "" && g.IsFree(port) {
			g.taken[port] = "a broker has it"
			return port
		}
	}
	return 0
}
