//go:build cgo

package clienttests

import (
	"testing"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func librdkafkaMatrixClients() []matrixClient {
	launch := func(key, value string) func(*testing.T, fakekafka.Target, memberSpec) *worker {
		return func(t *testing.T, target fakekafka.Target, m memberSpec) *worker {
			config, settings := target.ClientConfig(m.id, m.opts...), kafka.ConfigMap{"log_level": 2}
			for key, value := range config.Librdkafka(map[string]string{"group.id": m.group, key: value}) {
				settings[key] = value
			}
			w, err := rdWorker(settings)(config.Addrs[0], m.group, m.topic)
			require.NoError(t, err)
			return w
		}
	}
	const strategy = "partition.assignment.strategy"
	return []matrixClient{
		{name: "librdkafka range", launch: launch(strategy, "range"), isRange: true},
		{name: "librdkafka cooperative-sticky", launch: launch(strategy, "cooperative-sticky")},
		{name: "librdkafka KIP-848", launch: launch("group.protocol", "consumer"), slow: true},
	}
}
