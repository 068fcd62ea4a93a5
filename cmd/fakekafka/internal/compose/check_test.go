package compose

import (
	"crypto/tls"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/security/certs"
)

// withListener returns a broker with the plaintext listener OPEN on port 1 and the listener SAFE on port 2.
func withListener(ports, protocol, rest string) string {
	return fmt.Sprintf(`k: {image: apache/kafka, ports: [%s], environment: {KAFKA_LISTENERS: "OPEN://localhost:1,SAFE://localhost:2",`+
		` KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "OPEN:PLAINTEXT,SAFE:%s", %s}}`, ports, protocol, rest)
}

func TestUnsupportedListenerIsLeftOut(t *testing.T) {
	for cause, c := range map[string][2]string{
		"cannot load class com.example.Check": {"SASL_PLAINTEXT", "KAFKA_LISTENER_NAME_SAFE_PLAIN_SASL_SERVER_CALLBACK_HANDLER_CLASS: com.example.Check"},
		"cannot load class com.example.All":   {"SASL_SSL", "KAFKA_SASL_SERVER_CALLBACK_HANDLER_CLASS: com.example.All"},
		"GSSAPI (Kerberos) is not supported":  {"SASL_PLAINTEXT", "KAFKA_SASL_ENABLED_MECHANISMS: GSSAPI"},
		"/jaas.conf is not mounted":           {"SASL_PLAINTEXT", "KAFKA_OPTS: -Djava.security.auth.login.config=/jaas.conf"},
		"/store.jks is not mounted":           {"SSL", "KAFKA_SSL_KEYSTORE_LOCATION: /store.jks"},
		"has no security protocol":            {"TLS", ""},
	} {
		for ports, level := range map[string]string{`"1:1", "2:2"`: "WARN", `"1:1"`: "INFO"} {
			plan, log, err := load(t, Options{}, services(withListener(ports, c[0], c[1])))
			require.NoError(t, err)
			require.Equal(t, "k#1=1", layout(plan))
			require.Len(t, plan.project.services[0].node.endpoints, 1)
			requireLogged(t, log, level, "service k: listener SAFE is not served")
			requireLogged(t, log, level, cause)
		}
		_, _, err := load(t, Options{}, services(withListener(`"2:2"`, c[0], c[1])))
		require.ErrorContains(t, err, cause, "the open listener must not take the place of the published one")
	}
}

func TestUnsupportedListenerOfACommandIsLeftOut(t *testing.T) {
	for _, service := range []string{
		`image: strimzi/kafka, command: "bin/kafka-server-start.sh config/server.properties --override listeners=PLAINTEXT://:1,SASL_SSL://:2` +
			` --override listener.name.sasl_ssl.plain.sasl.server.callback.handler.class=com.example.Check"`,
		`image: redpandadata/redpanda, volumes: ["./tls.yaml:/etc/redpanda/redpanda.yaml"], command: "redpanda start --node-id 1 --kafka-addr a://:1,b://:2"`,
	} {
		plan, log, err := load(t, Options{}, services(`k: {ports: ["1:1", "2:2"], `+service+`}`),
			"tls.yaml", "redpanda: {kafka_api_tls: [{name: b, enabled: true, cert_file: /gone.pem}]}")
		require.NoError(t, err)
		require.Equal(t, "k#1=1", layout(plan))
		requireLogged(t, log, "WARN", "is not served")
	}
}

func TestFlagsMakeAListenerServable(t *testing.T) {
	overrides := settings.Set{}
	require.NoError(t, overrides.AddFlag("ssl.keystore.location="))
	own := clusterspec.TLS{On: true, Identity: certs.Identity{Certificate: new(tls.Certificate)}}
	for _, o := range []Options{{Settings: overrides}, {Flags: clusterspec.Spec{TLS: own}}} {
		plan, log, err := load(t, o, services(withListener(`"1:1", "2:2"`, "SSL", "KAFKA_SSL_KEYSTORE_LOCATION: /store.jks")))
		require.NoError(t, err)
		require.Equal(t, "k#1=1,2", layout(plan))
		require.Empty(t, log)
	}
}

func TestBrokenClusterIsLeftToTheUser(t *testing.T) {
	for cause, variables := range map[string]string{
		"the node ID":          "KAFKA_BROKER_ID: one",
		"num.partitions=many":  "KAFKA_NUM_PARTITIONS: many",
		"cannot load class":    "KAFKA_AUTHORIZER_CLASS_NAME: com.example.Authorizer",
		"GSSAPI (Kerberos) is": `KAFKA_LISTENERS: "SASL_PLAINTEXT://:9092", KAFKA_SASL_ENABLED_MECHANISMS: GSSAPI`,
	} {
		file := services(`z1: {image: zookeeper}`, `z2: {image: zookeeper}`,
			`bad: {image: confluentinc/cp-kafka, ports: ["9092:9092"], environment: {KAFKA_ZOOKEEPER_CONNECT: "z1:2181", `+variables+`}}`,
			`r: {image: confluentinc/cp-schema-registry, environment: {SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: "bad:9092"}}`,
			`init: {image: apache/kafka, command: kafka-topics --create --topic t --bootstrap-server bad:9092}`, onZooKeeper("good", "z2:2181"))
		plan, log, err := load(t, Options{}, file)
		require.NoError(t, err)
		require.Equal(t, "good#1001=0", layout(plan), "port 9092 stays free for Docker")
		requireLogged(t, log, "WARN", cause)
		requireLogged(t, log, "WARN", "the cluster of bad is not served")
		var statuses []Status
		for _, s := range plan.Services {
			statuses = append(statuses, s.Status)
		}
		require.Equal(t, []Status{Left, NotNeeded, Left, Left, Left, Replaced}, statuses)

		_, _, err = load(t, Options{Services: []string{"bad", "good"}}, file)
		require.ErrorContains(t, err, cause)
	}
}
