package compose

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPreStartHooks(t *testing.T) {
	const create = "kafka-topics.sh --bootstrap-server kafka:9092 --create --partitions 6 --topic"
	for hook, c := range map[string]struct{ topics, warning string }{
		`{image: apache/kafka, command: ` + create + ` orders}`:                                  {topics: " orders:6:0"},
		`{command: [sh, -c, "` + create + ` $$TOPIC"]}`:                                          {topics: " inherited:6:0"},
		`{environment: {TOPIC: own}, entrypoint: [sh, -c], command: ["` + create + ` $$TOPIC"]}`: {topics: " own:6:0"},
		`{env_file: hook.env, command: [sh, -c, "` + create + ` $$FROM_FILE"]}`:                  {topics: " filed:6:0"},
		`{command: [sh, /service.sh]}`:                                                           {topics: " mounted:6:0"},
		`{volumes: ["./hook.sh:/service.sh"], command: [sh, /service.sh]}`:                       {topics: " replaced:6:0"},
		`{image: redpandadata/redpanda, command: topic create a b}`:                              {topics: " a:0:0 b:0:0"},
		`{command: [migrate, up]}`:                                                               {},

		`{image: apache/kafka, command: [sh, /missing.sh]}`: {warning: "service app: its pre_start hook: /missing.sh is not mounted"},
		`{image: apache/kafka, command: kafka-acls --add}`:  {warning: "service app: its pre_start hook: kafka-acls is not run"},
		`{command: [manage, create-topics]}`:                {warning: "service app: its pre_start hook: "},
		`{image: segment/topicctl, command: apply}`:         {warning: "service app: its pre_start hook: it probably creates topics"},
	} {
		t.Run(hook, func(t *testing.T) {
			app := `app: {image: shop, network_mode: host, environment: {TOPIC: inherited}, volumes: ["./service.sh:/service.sh"], pre_start: [` + hook + `]}`
			plan, log, err := load(t, Options{}, services(oneBroker, app),
				"hook.env", "FROM_FILE=filed", "service.sh", create+" mounted", "hook.sh", create+" replaced")
			require.NoError(t, err)
			require.Equal(t, "kafka#1=9092"+c.topics, layout(plan))
			requireLogged(t, log, "WARN", c.warning)
		})
	}
}

// The command of a hook that Docker runs would fail if its topic existed.
func TestPreStartHooksOfContainers(t *testing.T) {
	hook := func(topic string) string {
		return `pre_start: [{image: apache/kafka, command: kafka-topics.sh --bootstrap-server kafka:9092 --create --topic ` + topic + `}]}`
	}
	file := services(crossedPorts, `app: {image: shop, `+hook("orders"), `r: {image: bitnami/schema-registry, ports: ["8081:8081"], `+hook("audit"))
	plan, _, err := load(t, onGateway(false), file)
	require.NoError(t, err)
	require.Contains(t, layout(plan), " audit:")
	require.NotContains(t, layout(plan), " orders:")

	plan, log, err := load(t, Options{}, file)
	require.NoError(t, err)
	require.Contains(t, plan.Services, Service{"app", Left, "except for its topic orders"})
	require.Contains(t, log, "service app: in a container it cannot reach kafka")
}

func TestPreStartHookPrecedesItsService(t *testing.T) {
	const create = "kafka-topics.sh --create --if-not-exists --topic a --partitions "
	plan, _, err := load(t, Options{}, services(oneBroker, `init: {image: apache/kafka, command: `+create+`1, pre_start: [{command: `+create+`6}]}`))
	require.NoError(t, err)
	require.Equal(t, "kafka#1=9092 a:6:0", layout(plan))
}

// Docker does not run a replaced controller, so its topics must be created here.
func TestHookOfAControllerBesideContainers(t *testing.T) {
	controller := `c: {image: apache/kafka, environment: {KAFKA_PROCESS_ROLES: controller},` +
		` post_start: [{command: kafka-topics.sh --bootstrap-server kafka:9092 --create --topic audit}]}`
	plan, _, err := load(t, onGateway(false), services(crossedPorts, controller))
	require.NoError(t, err)
	require.Contains(t, layout(plan), " audit:")
}
