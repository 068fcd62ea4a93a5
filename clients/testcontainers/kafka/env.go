package kafka

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/clients/testcontainers/internal/standin"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

const vendor = dockerimage.Confluent

// decided matches the settings for listeners and nodes, which the container decides itself. The
// module's start script overwrites advertised.listeners, and checkSettings reads listeners and
// broker.id.
var decided = []string{
	"listeners", "advertised.listeners", "inter.broker.listener.name", "*.inter.broker.protocol", "listener.name.broker.*",
	"listener.name.controller.*", "controller.listener.names", "controller.quorum.*", "process.roles", "broker.id*", "zookeeper.*",
}

// describe converts the container's variables for a release of Kafka.
func describe(s standin.Setup, version string) (clusterspec.Spec, error) {
	spec := clusterspec.Spec{Version: version, ID: s.Env[clusterID], Listeners: []listener.Spec{{Name: "PLAINTEXT"}}, Settings: map[string]clusterspec.Setting{}}
	env := dockerimage.Variables(s.Env)
	variables, _ := env.Settings(vendor)
	for name, variable := range variables {
		spec.Settings[name] = clusterspec.Setting{Value: env.Get(variable), Source: variable}
	}
	if err := checkSettings(spec.Values()); err != nil {
		return spec, err
	}
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		support := dockerimage.SupportFor(version, name, spec.Settings[name].Value)
		isTuning := support == dockerimage.Tuning && config.IsTuning(name) // DescribeConfigs shows it
		switch {
		case config.Matches(name, decided...), support != dockerimage.Implemented && config.IsHarmless(name) && !isTuning:
			delete(spec.Settings, name)
		case support == dockerimage.Unknown:
			delete(spec.Settings, name)
			s.Log.Warn("this release of Apache Kafka has no such setting, so the variable is ignored", "variable", variables[name])
		case support == dockerimage.Missing:
			return spec, fmt.Errorf("%s: fakekafka does not implement %s; remove the variable, or keep Testcontainers' own module for this test", variables[name], name)
		}
	}
	return spec, nil
}

// checkSettings rejects settings that need files or more nodes, or that leave the container unusable.
func checkSettings(settings map[string]string) error {
	port, protocol := fmt.Sprint(":", clientPort), "none"
	settings["listeners"] = cmp.Or(settings["listeners"], "PLAINTEXT://"+port)
	declared, _ := listener.Declared(settings) // only one of them is served
	for _, l := range declared {
		if l.Name == "PLAINTEXT" && strings.HasSuffix(l.Listen, port) {
			protocol = l.Protocol
		}
	}
	switch {
	case protocol == "none":
		return fmt.Errorf("KAFKA_LISTENERS: clients connect to the listener PLAINTEXT on port %d; for other listeners, use fakekafka.Start with the option Listener", clientPort)
	case strings.HasSuffix(protocol, "SSL"):
		return errors.New("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: fakekafka cannot read a key store in a container; use WithTLS, or fakekafka.Start with the option TLS")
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
