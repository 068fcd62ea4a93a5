package kafka

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/clients/testcontainers/internal/standin"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

// defaultEnv has the settings of Testcontainers' module that a client can notice.
var defaultEnv = map[string]string{
	"KAFKA_NODE_ID":                                  "1",
	"KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS":         "0",
	"KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS":             "1",
	"KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR":         "1",
	"KAFKA_TRANSACTION_STATE_LOG_MIN_ISR":            "1",
	"KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR": "1",
}

// unneeded matches the settings that make no difference to the clients of a single broker. The
// module's start script overwrites advertised.listeners, and checkSettings reads listeners and
// broker.id.
var unneeded = []string{
	"listeners", "advertised.listeners", "inter.broker.listener.name", "security.inter.broker.protocol", "sasl.mechanism.*.protocol",
	"listener.name.broker.*", "listener.name.controller.*", "controller.listener.names", "controller.quorum.*", "process.roles",
	"broker.id*", "reserved.broker.max.id", "zookeeper.*", "auto.leader.rebalance.enable", "leader.imbalance.*", "controlled.shutdown.*",
	"opts", "*.opts", "jmx.*", "*log4j.*", "rest.*",
}

// brokerOptions converts the container's variables for a release of Kafka.
func brokerOptions(s standin.Setup, version string) ([]fakekafka.Option, error) {
	settings, variables := map[string]string{}, map[string]string{}
	for variable, value := range s.Env {
		if name, ok := strings.CutPrefix(variable, "KAFKA_"); ok && strings.TrimSpace(value) != "" {
			name = dockerimage.SettingName(name)
			settings[name], variables[name] = strings.TrimSpace(value), variable
		}
	}
	if err := checkSettings(settings); err != nil {
		return nil, err
	}
	opts := []fakekafka.Option{
		fakekafka.Listener("PLAINTEXT", fakekafka.ListenerConfig{Listen: s.Listen, Advertise: standin.Host}),
	}
	if version != "" {
		opts = append(opts, fakekafka.Version(version))
	}
	if id := s.Env[clusterID]; id != "" {
		opts = append(opts, fakekafka.ClusterID(id))
	}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		switch support := dockerimage.SupportFor(version, name, settings[name]); {
		case standin.Matches(name, unneeded...):
		case support == dockerimage.Unknown:
			s.Log.Warn("this release of Apache Kafka has no such setting, so the variable is ignored", "variable", variables[name])
		case support == dockerimage.Missing:
			return nil, fmt.Errorf("%s: fakekafka does not implement %s; remove the variable, or keep Testcontainers' own module for this test", variables[name], name)
		default:
			opts = append(opts, fakekafka.Config(name, settings[name]))
		}
	}
	return opts, nil
}

var (
	clientListener = regexp.MustCompile(`(?i)(^|,)\s*PLAINTEXT://[^,]*:` + strconv.Itoa(clientPort) + `\s*(,|$)`)
	clientProtocol = regexp.MustCompile(`(?:^|,)\s*PLAINTEXT\s*:\s*(\w+)`)
)

// checkSettings rejects settings that need files or more nodes, or that leave the container unusable.
func checkSettings(settings map[string]string) error {
	protocol := "PLAINTEXT"
	if m := clientProtocol.FindStringSubmatch(strings.ToUpper(settings["listener.security.protocol.map"])); m != nil {
		protocol = m[1]
	}
	switch listeners := settings["listeners"]; {
	case listeners != "" && !clientListener.MatchString(listeners):
		return fmt.Errorf("KAFKA_LISTENERS: clients connect to the listener PLAINTEXT on port %d; for other listeners, use fakekafka.Start with the option Listener", clientPort)
	case strings.HasSuffix(protocol, "SSL"):
		return errors.New("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: fakekafka cannot read a key store in a container; use fakekafka.Start with the option TLS")
	case strings.Contains(settings["opts"], "java.security.auth.login.config"):
		return errors.New("KAFKA_OPTS: fakekafka cannot read a JAAS file in a container; set KAFKA_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG")
	case protocol == "SASL_PLAINTEXT" && cmp.Or(settings["listener.name.plaintext.sasl.enabled.mechanisms"], settings["sasl.enabled.mechanisms"]) == "":
		return errors.New("fakekafka lacks Kafka's default SASL mechanism, GSSAPI; set KAFKA_SASL_ENABLED_MECHANISMS")
	case settings["broker.id"] != "" && settings["broker.id"] != settings["node.id"]:
		return errors.New("KAFKA_BROKER_ID: Kafka does not start unless KAFKA_NODE_ID, which is 1 by default, has the same value")
	case strings.Contains(settings["controller.quorum.voters"], ","):
		return errors.New("KAFKA_CONTROLLER_QUORUM_VOTERS: each container is a separate cluster; use fakekafka.Start with the option Brokers")
	}
	for _, name := range []string{"offsets.topic.replication.factor", "transaction.state.log.replication.factor"} {
		if n, _ := strconv.Atoi(settings[name]); n > 1 {
			return fmt.Errorf("%s is %d, but the container has one broker; use fakekafka.Start with the option Brokers", name, n)
		}
	}
	return nil
}
