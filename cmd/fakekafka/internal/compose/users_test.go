package compose

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOneCredentialPerMechanism(t *testing.T) {
	const (
		kraft     = `image: apache/kafka, environment: {KAFKA_LISTENERS: "SASL_PLAINTEXT://localhost:9092"}`
		zooKeeper = `image: "confluentinc/cp-kafka:7.4.0", environment: {KAFKA_LISTENERS: "SASL_PLAINTEXT://localhost:9092", KAFKA_ZOOKEEPER_CONNECT: "z:1"}`
		redpanda  = `image: redpandadata/redpanda, environment: {RP_BOOTSTRAP_USER: "ann:a:b:SCRAM-SHA-512"}`
		configs   = "kafka-configs --alter --entity-type users --entity-name ann --add-config "
		both      = configs + "'SCRAM-SHA-256=[iterations=8192,password=one],SCRAM-SHA-512=[password=two]'"
	)
	for _, c := range []struct{ broker, command, want, warning string }{
		{kraft, configs + "'SCRAM-SHA-512=[password=two]'", "[{SCRAM-SHA-512 ann two}]", ""},
		{kraft, "kafka-storage format -S 'SCRAM-SHA-256=[name=ann,password=one]' -S 'SCRAM-SHA-512=[name=ann,password=two]'",
			"[{SCRAM-SHA-256 ann one} {SCRAM-SHA-512 ann two}]", ""},
		{kraft, configs + "'SCRAM-SHA-256=[password=one]';" + configs + "'SCRAM-SHA-256=[password=two]'",
			"[{SCRAM-SHA-256 ann one} {SCRAM-SHA-256 ann two}]", "the last one is used"},
		{kraft, both, "[]", "KRaft mode rejects a command with two credentials"},
		{zooKeeper, both, "[{SCRAM-SHA-256 ann one} {SCRAM-SHA-512 ann two}]", ""},
		{kraft, configs + "'SCRAM-SHA-1=[password=one]'", "[]", "cannot read the user"},
		{redpanda, "rpk security user create bob -p one --mechanism scram-sha-512; rpk security user create ann -p two",
			"[{PLAIN ann a:b} {SCRAM-SHA-512 ann a:b} {PLAIN bob one} {SCRAM-SHA-512 bob one}]", "the first one is used"},
	} {
		plan, log, err := load(t, Options{}, services(`k: {ports: ["9092:9092"], `+c.broker+`}`, `init: {image: apache/kafka, command: [sh, -c, "`+c.command+`"]}`))
		require.NoError(t, err)
		require.Equal(t, c.want, fmt.Sprint(plan.Clusters[0].Users), c.command)
		requireLogged(t, log, "WARN", c.warning)
	}
}
