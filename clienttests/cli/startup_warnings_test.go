//go:build long || e2e

package cli

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// startupWarnings returns the warnings of "fakekafka run" with a command that does nothing.
func startupWarnings(t *testing.T, env []string, flags ...string) []string {
	args := append(append([]string{"run"}, flags...), "--", binary.Path(t), "-version")
	out, err := command(t, env, args...).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return regexp.MustCompile(`WARN .*`).FindAllString(string(out), -1)
}

func TestComposeCombinesHarmlessWarnings(t *testing.T) {
	t.Parallel()
	flags := []string{"-port", "0", "-compose", writeFile(t, "compose.yaml", `
services:
  db: {image: postgres, environment: {A: "${UNSET_A:?}", B: "${UNSET_B:?}"}}
  a: &a
    image: confluentinc/cp-kafka:7.3.0
    environment:
      KAFKA_CFG_NUM_PARTITIONS: 3
      KAFKA_SUPER_USERS: User:admin
      KAFKA_GROUP_COORDINATOR_REBALANCE_PROTOCOLS: classic
      KAFKA_CONNECTIONS_MAX_REAUTH_MS: 5000
  b: *a
  c: {image: ubuntu/kafka, environment: {KAFKA_NUM_PARTITIONS: 2}}
  d: {image: bitnami/kafka, environment: {KAFKA_MIN_INSYNC_REPLICAS: 1, KAFKA_CFG_MAX_CONNECTION_CREATION_RATE: 1}}
  registry: {image: confluentinc/cp-schema-registry, environment: {SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: "a:9092"}}
  kafka: {image: own}
`)}
	warnings := startupWarnings(t, nil, flags...)
	require.Len(t, warnings, 3)
	require.Contains(t, warnings[0], "service kafka: it may be a broker")
	require.Contains(t, warnings[1], "does not implement: KAFKA_CFG_MAX_CONNECTION_CREATION_RATE")
	require.Equal(t, "WARN  served without a published port: registry; "+
		"settings that Kafka or its image ignores too: KAFKA_CFG_NUM_PARTITIONS, KAFKA_MIN_INSYNC_REPLICAS, KAFKA_NUM_PARTITIONS, "+
		"group.coordinator.rebalance.protocols, super.users; settings without effect on what is served: connections.max.reauth.ms; "+
		"unset variables that only other services need: UNSET_A, UNSET_B (-log-level debug explains each)", warnings[2])

	require.Len(t, startupWarnings(t, nil, append(flags, "-log-level", "debug")...), 15)
}

func TestSingleHarmlessWarningKeepsItsText(t *testing.T) {
	t.Parallel()
	file := writeFile(t, "compose.yaml", `services: {k: {image: apache/kafka, environment: {KAFKA_NUM_PARTITION: 2}}}`)
	warnings := startupWarnings(t, nil, "-port", "0", "-compose", file)
	require.Len(t, warnings, 1)
	require.Contains(t, warnings[0], "did you mean num.partitions?")
}

func TestHarmlessWarningPrecedesAnError(t *testing.T) {
	t.Parallel()
	file := writeFile(t, "compose.yaml", `services: {k: {image: apache/kafka, environment: {KAFKA_A: 1, KAFKA_B: 1}}}`)
	out, err := command(t, nil, "-compose", file, "-load", "missing.jsonl").CombinedOutput()
	require.Error(t, err)
	require.Regexp(t, `KAFKA_A, KAFKA_B.*\n.*missing.jsonl`, string(out))
}

// The script that started the container may have set the variables, and the scripts of an unknown
// image may read any variable.
func TestUncertainWarningsAreNotCombined(t *testing.T) {
	t.Parallel()
	file := writeFile(t, "compose.yaml", `services: {kafka: {image: "own$UNSET_B$UNSET_A", environment: {KAFKA_LISTENERS: "PLAINTEXT://:1", KAFKA_A: 1, KAFKA_B: 1}}}`)
	warnings := startupWarnings(t, nil, "-port", "0", "-compose", file)
	require.Len(t, warnings, 4)
	require.Contains(t, warnings[0], "not set, so they are empty: UNSET_A, UNSET_B")
	require.Contains(t, warnings[3], "source=KAFKA_B")
}

func TestRunSaysWhichListenerGetsThePort(t *testing.T) {
	port := fmt.Sprint(unusedPorts(t, 1)[0])
	env := func(listeners, protocol string) []string {
		return []string{"KAFKA_LISTENERS=" + listeners, "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=IN:PLAINTEXT,OUT:" + protocol}
	}
	inFirst, outFirst := "IN://:1,OUT://:"+port, "OUT://:"+port+",IN://:1"
	require.Regexp(t, "use -listen for a fixed address", startupWarnings(t, env(inFirst, "PLAINTEXT"), "-env"))
	require.Empty(t, startupWarnings(t, env(inFirst, "PLAINTEXT"), "-env", "-listen", port))
	require.Regexp(t, "if clients expect SSL there, put OUT first", startupWarnings(t, env(inFirst, "SSL"), "-env", "-port", port))
	require.Empty(t, startupWarnings(t, env(outFirst, "SSL"), "-env", "-port", port))
}

func TestWarningNamesTheMissingListenerPrefix(t *testing.T) {
	t.Parallel()
	warnings := func(setting string) []string {
		return startupWarnings(t, nil, "-tls", "-user", "ada:secret", "-config", setting+"=required")
	}
	const prefixed = "listener.name.sasl_ssl.ssl.client.auth"
	got := warnings("ssl.client.auth")
	require.Len(t, got, 1)
	require.Contains(t, got[0], "set "+prefixed)
	require.Empty(t, warnings(prefixed))
}
