package compose

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/script"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

// launch is the command that starts a broker.
type launch struct {
	args    []string // of kafka-server-start or of rpk redpanda start
	environ []string
}

// classify sets the role of each service.
func (p *project) classify() error {
	var guessed []*service
	for _, s := range p.services {
		s.image = parseImage(s.Image)
		if s.image.role == other && s.hasBrokerVariables() {
			guessed = append(guessed, s)
		} else {
			s.classify()
		}
	}
	// An application may share an env_file with the broker. The more likely service comes first.
	slices.SortStableFunc(guessed, func(a, b *service) int { return cmp.Compare(a.doubt(), b.doubt()) })
	for _, s := range guessed {
		if !slices.ContainsFunc(p.services, func(b *service) bool {
			return b.node != nil && (b.identity() == s.identity() || s.doubt() == mostDoubt && b.doubt() < mostDoubt && s.env.Setting("process.roles") == "")
		}) {
			s.image.role = brokerRole
		}
		if s.classify(); s.role == brokerRole && s.Build == nil && s.Image == "" {
			s.note("its image is empty, so it is treated as a broker because of its variables")
		} else if s.role == brokerRole {
			s.warn("its image is not known, so it is treated as a broker with only its KAFKA_ variables")
		}
	}
	for _, s := range p.services { // now, because a hook does not decide its service's role
		s.readHooks()
	}
	return p.commands.Err()
}

const mostDoubt = 3

// doubt ranks the services with an unknown image by how unlikely they are brokers.
func (s *service) doubt() (n int) {
	if s.Image != "" || s.Build != nil {
		n++
	}
	if !s.isNamedLikeBroker() {
		n += 2
	}
	return n
}

func (s *service) isNamedLikeBroker() bool {
	name := strings.ToLower(s.Name + s.Image)
	return strings.Contains(name, "kafka") || strings.Contains(name, "broker")
}

func (s *service) hasBrokerVariables() bool {
	v := s.env
	return strings.Contains(v.Setting("listeners")+v.Setting("advertised.listeners"), "://") || v.Setting("process.roles", "advertised.host.name") != ""
}

func (s *service) identity() [5]string {
	v := s.env
	return [5]string{v.Setting("process.roles"), v.Setting("node.id"), v.Setting("broker.id"), v.Setting("listeners"), v.Setting("advertised.listeners")}
}

// classify reads the service's commands. An image with a broker also serves to run Kafka's tools.
func (s *service) classify() {
	s.role = s.image.role
	if s.role == other && s.env.Get("SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS", "SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL") != "" &&
		strings.Contains(s.Name+s.Image, "registry") {
		s.role = registryRole
	}
	started := s.readCommands() // may find that it runs ZooKeeper
	if s.image.role == registryRole && !s.seemsToStartRegistry() {
		s.role = setupRole
	}
	if started == nil && s.role == brokerRole {
		if !s.seemsToStartBroker() {
			s.role = setupRole
			return
		}
		started = &launch{environ: s.environ()}
	}
	if started == nil {
		return
	}
	s.active = s.active && s.GetScale() > 0
	if s.image.isRedpanda() {
		s.node = s.readRedpanda(*started)
	} else {
		s.node = s.readKafka(*started)
	}
	if s.role = brokerRole; s.node.controllerOnly {
		s.role = controllerRole
	}
}

// seemsToStartBroker decides about a Kafka image if no command that could be read starts a broker.
func (s *service) seemsToStartBroker() bool {
	if s.setup.keepsRunning() != "" && !s.setup.opaque {
		return false
	} else if len(s.Entrypoint)+len(s.Command) > 0 {
		return s.hasBrokerVariables() && (len(s.Ports) > 0 || s.setup.unreadScript && len(s.setup.actions) == 0)
	}
	return s.image.defaults().StartsUnconfigured || s.envErr != nil || len(s.env)+len(s.Ports)+len(s.Volumes) > 0
}

// readCommands collects the setup of all the service's commands, and returns the one that starts a
// broker, or nil.
func (s *service) readCommands() (started *launch) {
	read := func(command []string) { started = cmp.Or(s.readCommand(command), started) }
	s.setup.idler = s.idles(s.commandLine())
	read(s.commandLine())
	main := s.setup // the other commands do not decide what the container runs
	defer func() { s.setup.server, s.setup.idler, s.setup.opaque = main.server, main.idler, main.opaque }()
	for _, hook := range s.PostStart {
		read(hook.Command)
	}
	if s.image.vendor == dockerimage.Bitnami {
		for _, file := range s.listFiles("/docker-entrypoint-initdb.d") {
			if path.Ext(file) == ".sh" {
				read([]string{file})
			}
		}
	}
	if check := s.HealthCheck; check != nil && len(check.Test) > 1 && s.image.role == brokerRole { // some create a topic
		if check.Test[0] == "CMD-SHELL" {
			read([]string{"sh", "-c", check.Test[1]})
		} else {
			read(check.Test[1:])
		}
	}
	return started
}

// readCommand collects the setup of one command, and returns the call in it that starts a broker,
// or nil.
func (s *service) readCommand(command []string) (started *launch) {
	container := script.Container{Environ: s.environ(), Dir: s.WorkingDir, ReadFile: s.readFile, Budget: &s.project.commands}
	err := container.Read(command, func(c script.Call) {
		if args, starts := s.startsBroker(c); starts {
			started = &launch{args, c.Environ()}
		} else {
			s.readCall(c)
		}
	})
	if s.setup.opaque = s.setup.opaque || err != nil; err != nil && (s.image.role == brokerRole || len(s.setup.actions) > 0) {
		s.setup.unreadScript = true
		s.skip("cannot read its command: %v", err)
	}
	return started
}

// readCall notes what a program that is not a broker would do.
func (s *service) readCall(c script.Call) {
	isKafka := s.image.role == brokerRole
	if isServer(c) {
		s.setup.server = c.Name
	} else if s.isIdler(c) {
		s.setup.idler = c.Name
	}
	switch {
	case s.image.role == registryRole && startsRegistry(c):
		s.setup.startsRegistry = true
	case s.isDebeziumCommand(c):
		s.readDebeziumCommand(c)
	case s.readTool(c) || !c.IsScript && !isCustom(c) || isOfImage(c.Path):
	case strings.Contains(c.Path, script.Unknown) && isKafka:
		s.setup.opaque, s.setup.unreadScript = true, true
		s.skip("a script is only known when it runs, so it is not read; use -topic for the topics that it creates")
	case isKafka || strings.Contains(c.Name, "topic"):
		s.setup.opaque, s.setup.unreadScript = true, true
		s.skip("%s is not mounted from this machine as a shell script, so it is not read; use -topic for the topics that it creates", c.Path)
	default:
		s.setup.opaque = true
	}
}

// isOfImage reports whether a program is where the Kafka images have their own.
func isOfImage(file string) bool {
	dir, name := path.Split(file)
	for _, prefix := range []string{"/opt/bitnami/scripts/", "/etc/confluent/docker/", "/etc/kafka/docker/"} {
		if strings.HasPrefix(dir, prefix) {
			return true
		}
	}
	if strings.HasPrefix(name, "kafka-") || strings.HasPrefix(name, "zookeeper-") || servers.MatchString(strings.TrimSuffix(name, ".sh")) ||
		name == "start-kafka.sh" || name == "create-topics.sh" {
		return dir == "" || strings.HasSuffix(dir, "bin/")
	}
	return file == "/entrypoint.sh" || file == "/run.sh" || file == "/__cacert_entrypoint.sh"
}

// commandLine returns the container's command, as far as the file sets it.
func (s *service) commandLine() []string {
	if s.image.isRedpanda() && len(s.Entrypoint) == 0 && len(s.Command) > 0 {
		// The image's entrypoint splits each argument at spaces and passes them to rpk.
		args := strings.Fields(strings.Join(s.Command, " "))
		if len(args) > 0 && args[0] == "rpk" {
			return args
		}
		return append([]string{"rpk"}, args...)
	}
	entrypoint := []string(s.Entrypoint)
	switch {
	case len(entrypoint) > 0 || len(s.Command) == 0:
	case s.image.isDebezium() && slices.Contains(debeziumCommands, s.Command[0]):
		entrypoint = []string{debeziumEntrypoint}
	case s.image.vendor == dockerimage.Ubuntu && path.Ext(s.Command[0]) == ".properties":
		entrypoint = []string{"kafka-server-start.sh"}
	}
	return slices.Concat(entrypoint, s.Command)
}

// startsBroker recognizes Kafka's start script and those of the images. It returns the arguments
// that configure the broker.
func (s *service) startsBroker(c script.Call) (args []string, ok bool) {
	switch {
	case c.Name == "kafka-server-start":
		return c.Args, true
	case c.Name == "kafka-run-class" && slices.Contains(c.Args, "kafka.Kafka"):
		return c.Args[slices.Index(c.Args, "kafka.Kafka")+1:], true
	case s.isDebeziumCommand(c):
		return nil, c.Args[0] == "start"
	case s.image.role != brokerRole || (!s.image.isRedpanda() && !isOfImage(c.Path)):
		return nil, false
	case s.image.isRedpanda():
		i := slices.Index(c.Args, "start")
		return c.Args[i+1:], i >= 0 && i < 3 && slices.Contains([]string{"rpk", "redpanda", "entrypoint"}, c.Name)
	case c.Name == "entrypoint" || c.Name == "__cacert_entrypoint":
		return nil, len(c.Args) > 0 && strings.TrimSuffix(path.Base(c.Args[0]), ".sh") == "run"
	}
	return nil, c.Name == "run" || c.Name == "launch" || c.Name == "start-kafka"
}
