package settings

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/text/properties"
)

const secretsDir = "/etc/kafka/secrets"

// Container describes the container of a broker.
type Container struct {
	Vendor  dockerimage.Vendor
	Environ []string // NAME=VALUE
	// HostPath maps a path inside the container to one on this machine by following volume mounts.
	// Its error says why there is none. Nil means that paths are this machine's.
	HostPath func(path string) (string, error)
}

// Image holds what a container says apart from the settings in a set.
type Image struct {
	ClusterID        string
	Topics           string // KAFKA_CREATE_TOPICS, separated by commas
	Roles, ZooKeeper string // process.roles and zookeeper.connect, if they were taken out of the settings
	// Lenient makes a store or JAAS file that cannot be read a warning. The settings of -env and
	// -config-file often name files that exist only inside a container.
	Lenient bool
	// HasDataDir says that -data-dir is given, so no message advises it.
	HasDataDir bool

	fromVariables bool // AddContainer has returned it
}

// AddContainerFile adds the settings of a properties file inside a container.
func (s Set) AddContainerFile(c Container, path string) error {
	files := newFileSystem(c)
	files.injected = files.bitnami && path == files.mountedDir+"/server.properties"
	path, err := files.locate(path)
	if err != nil {
		return err
	}
	return s.addFile(path, files)
}

// Put sets a value of a container. Messages about it name the source.
func (s Set) Put(c Container, name, value, source string) {
	s[name] = entry{value: value, label: name, source: source, files: newFileSystem(c)}
}

// AddContainer adds the settings that an image's scripts derive from a container's variables. An
// empty variable counts as unset. Key stores, JAAS files and passwords are not read yet.
func (s Set) AddContainer(c Container) (Image, error) {
	vars, files, env := dockerimage.ReadVariables(c.Environ), newFileSystem(c), Set{}
	variables, ignored := vars.Settings(c.Vendor)
	for name, variable := range variables {
		env[name] = entry{value: vars[variable], label: variable, source: variable, files: files}
	}
	for _, variable := range ignored {
		advice := "is ignored, as in the Bitnami image; name it " + dockerimage.BitnamiPrefix + strings.TrimPrefix(variable, dockerimage.Prefix)
		env[variable] = entry{value: vars[variable], label: variable, source: variable, files: files, advice: advice, asInImage: true}
	}
	if files.bitnami {
		if err := env.readFileVariables(vars); err != nil {
			return Image{}, err
		}
	}
	image := Image{
		ClusterID: cmp.Or(env.take("cluster.id").value, env.take("kraft.cluster.id").value, vars["CLUSTER_ID"]),
		Topics:    TopicList(env.take("create.topics").value, c.Environ),

		fromVariables: true,
	}
	delete(env, "create.topics.separator")
	for name, e := range env {
		// The scripts write values into a properties file without escaping them.
		e.value = continuation.ReplaceAllString(e.value, "")
		if config.Matches(name, "*sasl.jaas.config", "*.mapping.rules", "super.users", "*ssl.keystore.key", "*.certificate.chain", "*.certificates") {
			if value, err := properties.Unescape(e.value); err == nil {
				e.value = value
			}
		}
		env[name] = e
	}
	env.readSecrets()
	env.readJavaOptions(vars, files)
	if c.Vendor == dockerimage.Wurstmeister || c.Vendor == dockerimage.AnyVendor && !files.bitnami {
		env.readWurstmeister(c, vars)
	}
	if files.bitnami {
		s.mergeBitnami(env, files)
	} else {
		maps.Copy(s, env)
	}
	s.deriveListeners()
	return image, nil
}

var continuation = regexp.MustCompile(`\\\r?\n\s*`)

// TopicList converts KAFKA_CREATE_TOPICS. Like the shell, it splits at each character of the
// separator, which is often a space or a line break.
func TopicList(list string, environ []string) string {
	separator := "\n"
	for _, pair := range environ {
		if value, ok := strings.CutPrefix(pair, "KAFKA_CREATE_TOPICS_SEPARATOR="); ok {
			if value == `$'\n'` || value == `\n` { // as wurstmeister's manual writes a line break
				value = " "
			}
			separator = "\n" + value
		}
	}
	var topics []string
	for topic := range strings.FieldsFuncSeq(list, func(r rune) bool { return strings.ContainsRune(separator, r) }) {
		if topic = strings.Trim(topic, "\"', \t\r"); topic != "" {
			topics = append(topics, optionsToFields(topic))
		}
	}
	return strings.Join(topics, ",")
}

var (
	ifNotExists = regexp.MustCompile(`\s+--if-not-exists\b`)
	topicOption = regexp.MustCompile(`\s+(?:--config(?:=|\s+)|(--))`)
)

// optionsToFields converts options of kafka-topics, as in "users:2:1:compact --config=retention.ms=1".
// They work in wurstmeister's image because its script passes the fields through eval. An unknown
// option becomes an invalid field, so that it is reported.
func optionsToFields(topics string) string {
	topics = strings.NewReplacer(`"`, "", "'", "").Replace(topics)
	return topicOption.ReplaceAllString(ifNotExists.ReplaceAllString(topics, ""), ":$1")
}

// readSecrets converts the variables with which the Apache and Confluent images name files in their
// secrets directory. The scripts do so only if the name of an advertised listener ends in SSL.
// Otherwise such a variable is used here only if Kafka's own setting is missing.
func (s Set) readSecrets() {
	overrides := strings.Contains(s.Get("advertised.listeners"), "SSL://")
	for from, to := range map[string]string{
		"ssl.keystore.filename": "ssl.keystore.location", "ssl.truststore.filename": "ssl.truststore.location",
		"ssl.keystore.credentials": "ssl.keystore.password", "ssl.truststore.credentials": "ssl.truststore.password",
		"ssl.key.credentials": "ssl.key.password",
	} {
		if e := s.take(from); e.value != "" && (overrides || s.Get(to) == "") {
			e.value, e.indirect = path.Join(secretsDir, e.value), strings.HasSuffix(from, ".credentials")
			s[to] = e
		}
	}
}

var jaasOption = regexp.MustCompile(`-D` + regexp.QuoteMeta(jaasFile) + `==?["']?(?:file:(?://)?)?([^\s"']+)`)

// readJavaOptions finds the JAAS file in the variables that reach Java's command line.
func (s Set) readJavaOptions(vars map[string]string, files *fileSystem) {
	for _, variable := range []string{"JAVA_TOOL_OPTIONS", "KAFKA_HEAP_OPTS", "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_JMX_OPTS", "KAFKA_OPTS", "EXTRA_ARGS"} {
		for _, m := range jaasOption.FindAllStringSubmatch(vars[variable], -1) {
			s[jaasFile] = entry{value: m[1], label: variable, source: variable, files: files}
			delete(s, dockerimage.SettingName(strings.TrimPrefix(variable, dockerimage.Prefix)))
		}
	}
}

// AddJavaOptions adds the JAAS file that KAFKA_OPTS names, as Kafka's start script does.
func (s Set) AddJavaOptions(getenv func(string) string) {
	s.readJavaOptions(map[string]string{"KAFKA_OPTS": getenv("KAFKA_OPTS")}, nil)
}

// readWurstmeister adds what the wurstmeister image asks a command or Docker for, as placeholders.
func (s Set) readWurstmeister(c Container, vars map[string]string) {
	if s.Get("listeners")+s.Get("advertised.listeners") != "" {
		return
	}
	if s.Get("advertised.host.name") == "" && vars["HOSTNAME_COMMAND"] != "" {
		s.Put(c, "advertised.host.name", hostPlaceholder, "HOSTNAME_COMMAND")
	}
	if s.Get("advertised.port") == "" && c.Vendor == dockerimage.Wurstmeister && c.HostPath != nil {
		if _, err := c.HostPath("/var/run/docker.sock"); err == nil {
			s.Put(c, "advertised.port", portPlaceholder, "KAFKA_ADVERTISED_PORT")
		}
	}
}

// ImageVariable returns the name of a variable that only a broker's container has, or "".
func ImageVariable(environ []string) string {
	variables, _ := dockerimage.ReadVariables(environ).Settings(dockerimage.AnyVendor)
	return cmp.Or(variables["listeners"], variables["advertised.listeners"], variables["advertised.host.name"])
}
