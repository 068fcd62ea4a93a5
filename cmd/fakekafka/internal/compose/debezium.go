package compose

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"slices"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/script"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
)

const debeziumEntrypoint = "/docker-entrypoint.sh"

// debeziumCommands are the arguments that the entrypoint handles itself. It runs any other.
var debeziumCommands = []string{"start", "create-topic", "watch-topic", "list-topics"}

// debeziumReleases maps Debezium's releases, which are the tags of its images, to those of Kafka.
var debeziumReleases = map[string]string{
	"1.8": "3.0", "1.9": "3.2", "2.0": "3.2", "2.1": "3.3", "2.2": "3.4", "2.3": "3.4", "2.4": "3.5", "2.5": "3.6", "2.6": "3.6",
	"2.7": "3.7", "3.0": "3.9", "3.1": "3.9", "3.2": "4.0", "3.3": "4.1", "3.4": "4.1", "3.5": "4.2",
}

// kafkaOfDebezium returns the version of Kafka in an image of Debezium, or "" if it is not known.
func kafkaOfDebezium(tag string) string {
	var major, minor int
	if _, err := fmt.Sscanf(tag, "%d.%d", &major, &minor); err != nil {
		return ""
	} else if major < 1 || major == 1 && minor < 8 {
		return dockerimage.OldestRelease
	}
	return debeziumReleases[fmt.Sprint(major, ".", minor)]
}

// debeziumEnviron converts the variables of Debezium's image to KAFKA_ variables, as its entrypoint does.
func (s *service) debeziumEnviron(environ []string) []string {
	vars := dockerimage.ReadVariables(environ)
	take := func(names ...string) (value string) {
		value = vars.Get(names...)
		maps.DeleteFunc(vars, func(name, _ string) bool { return slices.Contains(names, name) })
		return value
	}
	id := cmp.Or(take("NODE_ID", "BROKER_ID"), "1")
	vars["KAFKA_NODE_ID"], vars["KAFKA_BROKER_ID"] = id, id
	connect := take("ZOOKEEPER_CONNECT", "KAFKA_ZOOKEEPER_CONNECT")
	if r, _ := release.Find(s.image.release(connect != "")); vars["CLUSTER_ID"] == "" && r.Before(4, 0) {
		vars["KAFKA_ZOOKEEPER_CONNECT"] = cmp.Or(connect, "0.0.0.0:2181")
	} else if role := vars["NODE_ROLE"]; role == "broker" || role == "controller" {
		vars["KAFKA_PROCESS_ROLES"] = cmp.Or(vars["KAFKA_PROCESS_ROLES"], role)
	} else {
		vars["KAFKA_PROCESS_ROLES"] = cmp.Or(vars["KAFKA_PROCESS_ROLES"], "broker,controller")
	}
	plaintext := func(host, port string) string { return "PLAINTEXT://" + net.JoinHostPort(host, cmp.Or(port, "9092")) }
	public := cmp.Or(take("KAFKA_ADVERTISED_HOST_NAME", "ADVERTISED_HOST_NAME"), vars["HOST_NAME"])
	vars["KAFKA_LISTENERS"] = cmp.Or(vars["KAFKA_LISTENERS"], plaintext(take("KAFKA_HOST_NAME", "HOST_NAME"), take("KAFKA_PORT", "PORT")))
	vars["KAFKA_ADVERTISED_LISTENERS"] = cmp.Or(vars["KAFKA_ADVERTISED_LISTENERS"], plaintext(public, take("KAFKA_ADVERTISED_PORT", "ADVERTISED_PORT")))
	vars["KAFKA_CREATE_TOPICS"] = take("CREATE_TOPICS")
	take("KAFKA_BROKER", "KAFKA_DATA")
	return pairsOf(vars)
}

// isDebeziumCommand reports whether a call is of the entrypoint with one of its own commands.
func (s *service) isDebeziumCommand(c script.Call) bool {
	return s.image.isDebezium() && c.Name == "docker-entrypoint" && len(c.Args) > 0 && slices.Contains(debeziumCommands, c.Args[0])
}

// readDebeziumCommand notes what a command other than "start" would do.
func (s *service) readDebeziumCommand(c script.Call) {
	switch flags := parseArguments(c.Args[1:], "p", "r", "c"); {
	case c.Args[0] == "watch-topic":
		s.setup.server = c.Args[0]
	case c.Args[0] == "create-topic":
		s.addTopic(action{server: dockerimage.ReadVariables(c.Environ())["KAFKA_BROKER"]}, c.Args[0], append(flags.operands, "")[0],
			cmp.Or(flags.value("p"), "1"), cmp.Or(flags.value("r"), "1"), []string{"cleanup.policy=" + cmp.Or(flags.value("c"), "delete")})
	}
}
