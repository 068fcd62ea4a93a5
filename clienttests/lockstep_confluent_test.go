//go:build long && cgo

package clienttests

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func librdkafkaMatrixClients() []matrixClient {
	launch := func(key, value string) launcher {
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
	var clients []matrixClient
	for _, s := range rdStrategies {
		clients = append(clients, matrixClient{
			name: "librdkafka " + s.name, isRange: s.name == "range", slow: s.name == "KIP-848",
			launch: launch(s.key, s.value), launchTransactional: s.launchTransactional,
		})
	}
	return clients
}

func (s rdStrategy) launchTransactional(t *testing.T, target fakekafka.Target, m memberSpec) *worker {
	settings := func(app map[string]string) *kafka.ConfigMap {
		all := kafka.ConfigMap{"log_level": 0} // a fenced producer logs errors
		for key, value := range target.ClientConfig(m.id, m.opts...).Librdkafka(app) {
			all[key] = value
		}
		return &all
	}
	p, err := kafka.NewProducer(settings(map[string]string{"transactional.id": m.transactionalID}))
	require.NoError(t, err)
	require.NoError(t, p.InitTransactions(t.Context()))
	c, err := kafka.NewConsumer(settings(map[string]string{
		"group.id": m.group, s.key: s.value, "enable.auto.commit": "false", "auto.offset.reset": "earliest",
	}))
	require.NoError(t, err)

	w := newWorker()
	var orders []*kafka.Message
	require.NoError(t, c.Subscribe(m.topic, func(_ *kafka.Consumer, e kafka.Event) error {
		if revoked, ok := e.(kafka.RevokedPartitions); ok {
			orders = slices.DeleteFunc(orders, func(order *kafka.Message) bool {
				return slices.ContainsFunc(revoked.Partitions, func(tp kafka.TopicPartition) bool { return tp.Partition == order.TopicPartition.Partition })
			})
		}
		return nil
	}))
	return w.repeatUntilClosed(func(ctx context.Context) error {
		// The orders of an aborted transaction stay in the batch until their partition is revoked.
		for e := c.Poll(20); e != nil; e = c.Poll(0) {
			if order, ok := e.(*kafka.Message); ok {
				orders = append(orders, order)
			}
		}
		if len(orders) == 0 || p.GetFatalError() != nil {
			return nil
		}
		if err := rdInvoice(ctx, c, p, orders); err != nil {
			return errors.Join(err, p.AbortTransaction(ctx))
		}
		orders = nil
		return nil
	}, func() error {
		p.Close()
		w.unsubscribe = func() error {
			err := c.Unsubscribe()
			for c.Poll(100) != nil {
			}
			return err
		}
		return closeWhenQuiet(t, w, c.Close)
	})
}

// rdInvoice writes the invoices and offsets of orders in one transaction.
func rdInvoice(ctx context.Context, c *kafka.Consumer, p *kafka.Producer, orders []*kafka.Message) error {
	if err := p.BeginTransaction(); err != nil {
		return err
	}
	topic, reports := "invoices", make(chan kafka.Event, len(orders))
	next := map[int32]kafka.TopicPartition{}
	for _, order := range orders {
		if err := p.Produce(&kafka.Message{TopicPartition: kafka.TopicPartition{Topic: &topic}, Value: order.Value}, reports); err != nil {
			return err
		}
		tp := order.TopicPartition
		tp.Offset++
		next[tp.Partition] = tp
	}
	member, err := c.GetConsumerGroupMetadata()
	if err != nil {
		return err
	}
	if err := p.SendOffsetsToTransaction(ctx, slices.Collect(maps.Values(next)), member); err != nil {
		return err
	}
	time.Sleep(transactionWork)
	return p.CommitTransaction(ctx)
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

func TestKafkaGoBesideALibrdkafkaLeaderIsDiagnosed(t *testing.T) {
	t.Parallel()
	k := twoLibraries(t, "librdkafka range", "kafka-go")
	requireNamed(t, k, `member second of group "billing" has no partitions: it sends `+kafkaGoSubscription)
}
