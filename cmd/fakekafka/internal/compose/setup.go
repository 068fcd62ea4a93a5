package compose

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/script"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// setup is what a service's commands would do to a cluster.
type setup struct {
	actions        []action
	incomplete     bool // a command could not be read or has no equivalent
	unreadScript   bool // a script could not be read, so it may do anything
	opaque         bool // the main command runs a program about which nothing is known
	startsRegistry bool
	server         string   // the program that works until the container is stopped, or ""
	idler          string   // what only keeps the container alive, such as sleep, or ""
	created        []string // the topics and users that were taken over
}

// action creates a topic or a user, or sets a Redpanda property.
type action struct {
	server, zooKeeper string // as the command names them; may be empty
	topic             *clusterspec.Topic
	accounts          []authn.Account // of one user
	property, value   string
}

// keepsRunning returns what runs until the container is stopped, or "".
func (s setup) keepsRunning() string { return cmp.Or(s.server, s.idler) }

func (s setup) summary() string { return textfmt.JoinFirst(s.created, 4) }

// skip warns about a command whose effect is missing.
func (s *service) skip(format string, args ...any) {
	s.setup.incomplete = true
	s.warn(format, args...)
}

// readTool notes what a call of one of Kafka's tools would do. It returns false for other programs.
// Its warnings never quote arguments, which may hold a password.
func (s *service) readTool(c script.Call) bool {
	switch flags := parseArguments(c.Args); c.Name {
	case "kafka-topics":
		s.readKafkaTopics(c.Args)
	case "kafka-configs":
		s.readKafkaConfigs(c.Args)
	case "kafka-storage":
		for _, credential := range parseArguments(c.Args, "add-scram", "S").values("add-scram", "S") {
			s.addUser(action{accounts: authn.ParseCredentials(credential, "")}, c.Name)
		}
	case "rpk":
		s.readRPK(c)
	case "kafka-acls":
		if flags.has("add", "remove") {
			s.skip("kafka-acls is not run; use -acl")
		}
	case "kafka-features":
		s.readKafkaFeatures(c.Args)
	case "kafka-console-producer", "kafka-avro-console-producer", "kafka-protobuf-console-producer",
		"kafka-json-schema-console-producer", "kafka-producer-perf-test":
		s.skip("%s is not run; use -load", c.Name)
	case "kcat", "kafkacat":
		if flags.has("P") {
			s.skip("%s is not run; use -load", c.Name)
		}
	case "curl":
		if text := strings.Join(c.Args, " "); strings.Contains(text, "/subjects/") && strings.Contains(text, "/versions") {
			s.skip("curl is not run, so it registers no schema; use -schema")
		}
	case "zookeeper-server-start":
		s.role = zooKeeperRole
	case "sed", "tee", script.Redirect:
		if text := strings.Join(c.Args, " "); s.image.role == brokerRole && (strings.Contains(text, "server.properties") || strings.Contains(text, "kafka.properties")) {
			s.warn("its command edits the broker's properties, which has no effect here; use -config")
		}
	default:
		if c.Name == "create-topics" && s.image.vendor == dockerimage.Wurstmeister && isOfImage(c.Path) {
			list := settings.TopicList(s.env.Get("KAFKA_CREATE_TOPICS"), s.environ())
			s.addTopicList(action{zooKeeper: s.env.Setting("zookeeper.connect")}, list)
			return true
		}
		if !isOfImage(c.Path) || !strings.HasPrefix(c.Name, "kafka-") && !strings.HasPrefix(c.Name, "zookeeper-") {
			s.readOtherProgram(c)
			return false
		}
		if changesCluster(flags) {
			s.skip("%s is not run", c.Name)
		}
	}
	return true
}

// changesCluster reports whether the arguments of one of Kafka's other tools ask for a change. Some tools
// take the action as an option, and some as a subcommand.
func changesCluster(args arguments) bool {
	isAction := func(word string) bool {
		return slices.Contains([]string{"abort", "forceTerminateTransaction", "unregister", "add-controller", "remove-controller"}, word)
	}
	return args.has("execute", "create", "alter", "delete", "delete-offsets", "offset-json-file", "election-type") ||
		slices.ContainsFunc(args.operands, isAction)
}

func (s *service) readKafkaFeatures(args []string) {
	flags := parseArguments(args, "bootstrap-server", "bootstrap-controller", "command-config", "feature", "metadata", "release-version")
	isChange := func(word string) bool {
		return word == "upgrade" || word == "downgrade" || word == "disable" || strings.Contains(word, script.Unknown)
	}
	if slices.ContainsFunc(flags.operands, isChange) && !flags.has("dry-run") {
		s.skip("kafka-features is not run, so the features keep the release's defaults; use -config or -kafka-version to enable a group protocol")
	}
}

// readOtherProgram warns about a program that a Kafka image runs to set something up, or that is
// given one of Kafka's tools to run.
func (s *service) readOtherProgram(c script.Call) {
	text := strings.Join(c.Args, " ")
	switch isKafka := s.image.role == brokerRole; {
	case c.Name == "echo" || c.IsScript:
	case strings.Contains(text, "kafka-topics") && strings.Contains(text, "--create"):
		s.skip("cannot read the kafka-topics command that %s runs; use -topic", c.Name)
	case isKafka && strings.Contains(c.Name, script.Unknown):
		s.setup.opaque = true
		s.skip("the name of a program is only known when the command runs, so that call is not read")
	case slices.Contains([]string{"python", "python3", "java", "node", "make"}, c.Name):
		if s.setup.opaque = true; isKafka {
			s.skip("%s is not run; use -topic for the topics that it creates", c.Name)
		}
	}
}

func (s *service) readKafkaTopics(args []string) {
	flags := parseArguments(args, "topic", "partitions", "replication-factor", "config", "bootstrap-server", "zookeeper",
		"command-config", "replica-assignment")
	switch {
	case flags.has("alter"), flags.has("delete") && slices.ContainsFunc(s.setup.actions, func(a action) bool {
		return a.topic != nil && a.topic.Name == flags.value("topic")
	}):
		s.skip("kafka-topics --alter and --delete are not run; use -topic")
	case !flags.has("create"):
		if strings.Contains(strings.Join(flags.operands, ""), script.Unknown) {
			s.skip("the arguments of kafka-topics are only known when it runs; use -topic")
		}
	default:
		partitions, replicas := flags.value("partitions"), flags.value("replication-factor")
		if assignment := strings.Split(flags.value("replica-assignment"), ","); assignment[0] != "" {
			partitions, replicas = strconv.Itoa(len(assignment)), strconv.Itoa(strings.Count(assignment[0], ":")+1)
			s.warn("--replica-assignment sets only the numbers of partitions and replicas")
		}
		a := action{server: flags.value("bootstrap-server"), zooKeeper: flags.value("zookeeper")}
		s.addTopic(a, "kafka-topics --create", flags.value("topic"), partitions, replicas, flags.values("config"))
	}
}

func (s *service) addTopic(a action, tool, name, partitions, replicas string, configs []string) {
	if name == "" || strings.Contains(name, script.Unknown) {
		s.skip("cannot tell which topic %s creates; use -topic", tool)
		return
	}
	readable := !strings.Contains(strings.Join(configs, ""), script.Unknown)
	count := func(text string) *int {
		n, err := strconv.ParseInt(cmp.Or(text, "-1"), 10, 32)
		if readable = readable && err == nil && (n > 0 || n == -1); n == -1 {
			return nil
		}
		return new(int(n))
	}
	values := map[string]string{}
	for _, pair := range configs {
		key, value, ok := strings.Cut(pair, "=")
		values[strings.TrimSpace(key)], readable = strings.TrimSpace(value), readable && ok
	}
	a.topic = &clusterspec.Topic{Name: name, Partitions: count(partitions), Replicas: count(replicas), Configs: pairsOf(values)}
	if !readable {
		s.skip("cannot read the partitions, replicas or configs of topic %q; use -topic", name)
		return
	}
	s.setup.actions = append(s.setup.actions, a)
}

// addTopicList adds the topics of KAFKA_CREATE_TOPICS.
func (s *service) addTopicList(a action, list string) {
	topics, err := clusterspec.ParseTopics(list)
	if err != nil {
		s.skip("cannot read KAFKA_CREATE_TOPICS; use -topic")
	}
	text := func(count *int) string { return strconv.Itoa(*cmp.Or(count, new(-1))) }
	for _, t := range topics {
		s.addTopic(a, "KAFKA_CREATE_TOPICS", t.Name, text(t.Partitions), text(t.Replicas), t.Configs)
	}
}

func (s *service) readKafkaConfigs(args []string) {
	flags := parseArguments(args, "add-config", "entity-type", "entity-name", "user", "bootstrap-server", "zookeeper")
	switch added := flags.value("add-config"); {
	case strings.Contains(added, "SCRAM-"):
		s.addUser(action{
			server: flags.value("bootstrap-server"), zooKeeper: flags.value("zookeeper"),
			accounts: authn.ParseCredentials(added, flags.value("entity-name", "user")),
		}, "kafka-configs")
	case flags.has("alter"):
		s.skip("kafka-configs is read only for SCRAM users; use -topic or -config")
	}
}

func (s *service) readRPK(c script.Call) {
	flags := parseArguments(c.Args, "partitions", "p", "replicas", "r", "topic-config", "c", "X", "config-opt", "brokers", "config",
		"profile", "user", "password", "new-password", "mechanism", "sasl-mechanism", "api-urls", "tls-cert", "tls-key", "tls-truststore")
	a := action{server: flags.value("brokers", "api-urls")}
	for _, pair := range append(flags.values("X", "config-opt"), c.Environ()...) {
		if name, value, _ := strings.Cut(pair, "="); slices.Contains([]string{"brokers", "admin.hosts", "RPK_BROKERS", "REDPANDA_BROKERS"}, name) {
			a.server = cmp.Or(a.server, value)
		}
	}
	operands := flags.operands
	is := func(words ...string) bool {
		return len(operands) > len(words) && slices.Equal(operands[:len(words)], words)
	}
	switch {
	case is("topic", "create"):
		for _, name := range operands[2:] {
			if !flags.has("dry", "d") {
				s.addTopic(a, "rpk topic create", name, flags.value("partitions", "p"), flags.value("replicas", "r"), flags.values("topic-config", "c"))
			}
		}
	case is("acl", "user", "create"), is("security", "user", "create"):
		a.accounts = redpandaUser(operands[3], cmp.Or(flags.value("new-password"), flags.value("p", "password")), flags.value("mechanism"))
		s.addUser(a, "rpk")
	case is("cluster", "config", "set") && !strings.Contains(strings.Join(operands, ""), script.Unknown):
		a.property, a.value, _ = strings.Cut(strings.Join(operands[3:], "="), "=")
		s.setup.actions = append(s.setup.actions, a)
	case slices.Contains(operands, "acl") && slices.Contains(operands, "create"):
		s.skip("rpk acl create is not run; use -acl")
	case is("topic", "produce"):
		s.skip("rpk topic produce is not run; use -load")
	case slices.ContainsFunc(operands, func(word string) bool {
		return slices.Contains([]string{"create", "set", "import", "delete", "alter-config", "add-partitions", "deploy"}, word)
	}) && operands[0] != "profile":
		s.skip("rpk %s is not run", strings.Join(operands[:min(2, len(operands))], " "))
	}
}
