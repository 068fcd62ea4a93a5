package compose

import (
	"maps"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

// role is what a service does for Kafka.
type role int

const (
	other role = iota
	brokerRole
	controllerRole
	zooKeeperRole
	registryRole
	consoleRole // a web interface
	setupRole   // has the image of a broker or a registry, but runs something else
)

// service is a service of the file, with what has been found out about it.
type service struct {
	types.ServiceConfig
	project *project
	active  bool // its profile is enabled, and its cluster is selected

	hooks    []*service // see preStartHooks
	env      dockerimage.Variables
	envErr   error // env then lacks the variables of env_file
	image    image
	role     role
	node     *node // of a broker or a controller
	setup    setup
	group    *group // the cluster that it is part of or sets up; may be nil
	unserved bool   // its cluster cannot be served, so its role has become other
	dials    []dial // from other services
	stranded bool   // it needs the container of a service that is disabled
	messages []message

	otherRelease bool // of a broker: its tag names another release than the one that is served
}

func (s *service) environ() []string { return pairsOf(s.env) }

func pairsOf(vars map[string]string) (pairs []string) {
	for _, name := range slices.Sorted(maps.Keys(vars)) {
		pairs = append(pairs, name+"="+vars[name])
	}
	return pairs
}

// dependencies returns the services that Compose starts before this one.
func (s *service) dependencies() (all []*service) {
	for _, name := range slices.Sorted(maps.Keys(s.DependsOn)) {
		if d := s.project.byName[name]; d != nil {
			all = append(all, d)
		}
	}
	return all
}

// network returns the service whose network and ports this one uses.
func (s *service) network() *service {
	name, _ := strings.CutPrefix(s.NetworkMode, types.ServicePrefix)
	if name != s.NetworkMode && s.project.byName[name] != nil {
		return s.project.byName[name]
	}
	return s
}

func isLoopback(host string) bool {
	return host == "localhost" || host == "::1" || strings.HasPrefix(host, "127.")
}

// find returns the service that a host name means in this service's container, or nil.
func (s *service) find(host string) *service {
	if host == "" || host == "0.0.0.0" || isLoopback(host) || s.isCalled(host) {
		return s.network()
	}
	for _, link := range s.Links {
		if name, alias, _ := strings.Cut(link, ":"); strings.EqualFold(alias, host) {
			return s.project.byName[name]
		}
	}
	var found *service
	for _, candidate := range s.project.services {
		if candidate.active && candidate.isCalled(host) && (found == nil || !s.sharesNetwork(found)) {
			found = candidate
		}
	}
	return found
}

func (s *service) isCalled(host string) bool {
	names := []string{s.Name, s.ContainerName, s.Hostname}
	for _, network := range s.Networks {
		if network != nil {
			names = append(append(names, network.Aliases...), network.Ipv4Address, network.Ipv6Address)
		}
	}
	return slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, host) })
}

func (s *service) sharesNetwork(with *service) bool {
	for name := range s.Networks {
		if _, ok := with.Networks[name]; ok {
			return true
		}
	}
	return false
}

// summary returns the service's row. The caller adds the addresses of brokers and registries.
func (s *service) summary() Service {
	row := func(status Status, detail string) Service { return Service{s.Name, status, detail} }
	switch {
	case !s.active && len(s.Profiles) > 0:
		return row(Left, "profile "+strings.Join(s.Profiles, " or "))
	case !s.active:
		return row(Left, "not selected")
	case s.unserved:
		return row(Left, "its cluster is not served; see the warnings")
	case s.role == brokerRole && s.otherRelease:
		note := "the tag " + s.image.tag + " names another release, and -kafka-version selects the one to serve"
		return row(Replaced, strings.TrimSuffix(note+"; "+s.setup.summary(), "; "))
	case s.role == brokerRole, s.role == registryRole && s.group != nil:
		return row(Replaced, s.setup.summary())
	case s.stranded:
		return row(Left, "disabled; see the warnings")
	case s.role == controllerRole:
		return row(NotNeeded, "controller")
	case s.role == zooKeeperRole && !s.project.keepsZooKeeper && s.isReplacedZooKeeper():
		return row(NotNeeded, "ZooKeeper")
	case s.role == consoleRole && !s.project.containers:
		return row(NotNeeded, "the web page shows topics and groups")
	}
	done := s.setup.summary()
	switch {
	case s.role == setupRole && s.setup.incomplete:
		return row(Left, strings.TrimPrefix(done+"; see the warnings", "; "))
	case s.role == setupRole && s.setup.keepsRunning() != "" && !s.isFinishedSetup():
		return row(Left, strings.TrimSuffix("runs "+s.setup.keepsRunning()+"; replaced: "+done, "; replaced: "))
	case s.role == setupRole && done == "" && !s.setup.opaque:
		return row(NotNeeded, "it creates nothing")
	case s.role == setupRole && !s.setup.opaque:
		return row(Replaced, done)
	case done != "":
		return row(Left, "except for its "+done)
	}
	if s.Image == "" && s.Build != nil {
		return row(Left, "built from source")
	}
	return row(Left, s.Image)
}

// isFinishedSetup reports whether a setup service has nothing left to do but idle. It stays if
// containers are served, because the user may run Kafka's tools in it with "docker compose exec".
func (s *service) isFinishedSetup() bool {
	mayServe := s.setup.server != "" || s.setup.opaque || len(s.Ports) > 0
	return len(s.setup.actions) > 0 && !mayServe && !s.project.containers
}

func (s *service) usesZooKeeper() bool { return s.node != nil && len(s.node.zooKeepers) > 0 }

// isReplacedZooKeeper reports whether brokers use ZooKeeper, and none that is left to the user may need
// this server.
func (s *service) isReplacedZooKeeper() bool {
	brokers := s.project.filter((*service).usesZooKeeper)
	names := func(b *service) bool {
		return slices.ContainsFunc(b.node.zooKeepers, func(at address) bool { return s.isCalled(at.host) })
	}
	isNamed := slices.ContainsFunc(brokers, names) // otherwise it may be in any ensemble
	return len(brokers) > 0 && !slices.ContainsFunc(brokers, func(b *service) bool { return b.unserved && (names(b) || !isNamed) })
}
