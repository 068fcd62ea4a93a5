package cli

import (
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
  db: {image: postgres, environment: {A: $UNSET_A, B: "${UNSET_B:?}"}}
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
	require.Contains(t, warnings[0], "service kafka: it looks like a broker")
	require.Contains(t, warnings[1], "does not implement: KAFKA_CFG_MAX_CONNECTION_CREATION_RATE")
	require.Equal(t, "WARN  served without a published port: registry; "+
		"settings that the container ignores too: KAFKA_CFG_NUM_PARTITIONS, KAFKA_MIN_INSYNC_REPLICAS, KAFKA_NUM_PARTITIONS, "+
		"group.coordinator.rebalance.protocols, super.users; settings without effect on what is served: connections.max.reauth.ms; "+
		"variables without a value: UNSET_A, UNSET_B (-log-level debug explains each)", warnings[2])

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
	out, err := command(t, nil, "-compose", writeFile(t, "compose.yaml", `services: {kafka: {image: "$UNSET_A$UNSET_B"}}`)).CombinedOutput()
	require.Error(t, err)
	require.Regexp(t, `UNSET_A, UNSET_B.*\n.*its image is empty`, string(out))
}

func TestRunSaysWhichListenerGetsThePort(t *testing.T) {
	t.Parallel()
	one := []string{"KAFKA_LISTENERS=PLAINTEXT://:1"}
	two := []string{"KAFKA_LISTENERS=IN://:1,OUT://:2", "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=IN:PLAINTEXT,OUT:PLAINTEXT"}
	require.Regexp(t, "use -listen for a fixed address", startupWarnings(t, one, "-env"))
	require.Empty(t, startupWarnings(t, one, "-env", "-listen", "0"))
	require.Regexp(t, "only the first listener, IN, binds", startupWarnings(t, two, "-env", "-port", "0"))
}
