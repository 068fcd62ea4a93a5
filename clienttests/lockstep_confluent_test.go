//go:build long && cgo

package clienttests

import (
	"testing"
	"time"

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
			closeConsumer := w.close
			w.close = func() error { return closeWhenQuiet(t, w, closeConsumer) }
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

// closeWhenQuiet closes a consumer once it has handled its rebalance events. If one is pending, Close
// can skip the LeaveGroup request or block forever.
func closeWhenQuiet(t *testing.T, w *worker, closeConsumer func() error) error {
	if err := w.unsubscribe(); err != nil {
		return err
	}
	for quiet, deadline := false, time.Now().Add(10*time.Second); !quiet && time.Now().Before(deadline); {
		select {
		case <-w.moved:
		case <-time.After(100 * time.Millisecond):
			quiet = w.has() <= 0
		}
	}
	closed := make(chan error, 1)
	go func() { closed <- closeConsumer() }()
	select {
	case err := <-closed:
		return err
	case <-time.After(20 * time.Second):
		t.Log("confluent-kafka-go's Close is blocked, so the consumer stays open")
		return nil
	}
}
