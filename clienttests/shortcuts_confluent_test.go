//go:build long && cgo

package clienttests

import (
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
)

func librdkafkaScenarios() []scenario {
	with := func(settings kafka.ConfigMap) func(*trial) { return members(rdWorker(settings)) }
	return []scenario{
		{name: "librdkafka range", run: with(nil)},
		{name: "librdkafka cooperative", run: with(kafka.ConfigMap{"partition.assignment.strategy": "cooperative-sticky"})},
		{name: "librdkafka KIP-848", run: with(kafka.ConfigMap{"group.protocol": "consumer"})},
		{name: "librdkafka KIP-848 with latency", latency: 300 * time.Millisecond, run: with(kafka.ConfigMap{"group.protocol": "consumer"})},
		{name: "librdkafka one request in flight", run: with(kafka.ConfigMap{"max.in.flight": 1})},
		{name: "librdkafka short socket timeout", run: with(kafka.ConfigMap{"socket.timeout.ms": 3000})},
		{name: "librdkafka reauthentication", reauth: 3 * time.Second, run: with(kafka.ConfigMap{
			"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN", "sasl.username": saslUser, "sasl.password": saslPassword,
		})},
	}
}

func librdkafkaStoryClients() []storyClient {
	return []storyClient{
		{name: "librdkafka range", start: unwired(rdWorker(nil)), quick: []string{"join"}},
		{name: "librdkafka cooperative", start: unwired(rdWorker(kafka.ConfigMap{"partition.assignment.strategy": "cooperative-sticky"})), quick: []string{"join"}},
		{name: "librdkafka KIP-848", start: unwired(rdWorker(kafka.ConfigMap{"group.protocol": "consumer"})), quick: []string{"join"}},
	}
}

func librdkafkaKilledKinds(instance string) []workerKind {
	return []workerKind{
		{"librdkafka", rdWorker(nil)},
		{"librdkafka KIP-848", rdWorker(kafka.ConfigMap{"group.protocol": "consumer"})},
		{"librdkafka KIP-848 static", rdWorker(kafka.ConfigMap{"group.protocol": "consumer", "group.instance.id": instance})},
	}
}
