package clienttests

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// A transactional worker copies each order to "invoices" exactly once.

// transactionWork is how long a worker's transaction stays open after it has written its invoices.
const transactionWork = 100 * time.Millisecond

func launchTransactionalFranz(strategy ...kgo.Opt) launcher {
	return func(t *testing.T, target fakekafka.Target, m memberSpec) *worker {
		opts := append(kgotest.Opts(target, m.id, m.opts...), kgo.ConsumerGroup(m.group), kgo.ConsumeTopics(m.topic),
			kgo.TransactionalID(m.transactionalID), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		s, err := kgo.NewGroupTransactSession(append(opts, strategy...)...)
		require.NoError(t, err)
		var failed error
		return newWorker().repeatUntilClosed(func(ctx context.Context) error {
			if failed != nil { // the session is unusable
				<-ctx.Done()
			}
			fetches := s.PollFetches(ctx)
			if fetches.NumRecords() == 0 {
				return fetches.Err()
			}
			var invoices []*kgo.Record
			for order := range fetches.RecordsAll() {
				invoices = append(invoices, &kgo.Record{Topic: "invoices", Value: order.Value})
			}
			if failed = s.Begin(); failed == nil {
				written := s.ProduceSync(ctx, invoices...).FirstErr()
				time.Sleep(transactionWork)
				_, failed = s.End(ctx, written == nil)
			}
			return failed
		}, func() error { s.Close(); return nil })
	}
}

func launchTransactionalSarama(t *testing.T, target fakekafka.Target, m memberSpec) *worker {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial, config.Consumer.Offsets.AutoCommit.Enable = sarama.OffsetOldest, false
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	config.Producer.Idempotent, config.Producer.RequiredAcks, config.Net.MaxOpenRequests = true, sarama.WaitForAll, 1
	config.Producer.Transaction.ID, config.Producer.Return.Errors = m.transactionalID, false // CommitTxn reports them
	addrs := saramatest.Configure(target, m.id, config, m.opts...)
	producer, err := sarama.NewAsyncProducer(addrs, config) // a SyncProducer cannot run beside a bubble
	require.NoError(t, err)
	group, err := sarama.NewConsumerGroup(addrs, m.group, config)
	require.NoError(t, err)
	h := invoicingHandler{watchingHandler{newWorker(), m.topic}, m.group, producer, make(chan struct{}, 1)}
	return h.w.repeatUntilClosed(func(ctx context.Context) error {
		return group.Consume(ctx, []string{m.topic}, h)
	}, func() error { return errors.Join(group.Close(), producer.Close()) })
}

// invoicingHandler is sarama's transactional worker. Its claims take turns with one producer.
type invoicingHandler struct {
	watchingHandler
	group    string
	producer sarama.AsyncProducer
	turn     chan struct{} // a mutex would stop a bubble's clock
}

func (h invoicingHandler) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for order := range c.Messages() {
		h.turn <- struct{}{}
		orders := []*sarama.ConsumerMessage{order}
		for range len(c.Messages()) {
			orders = append(orders, <-c.Messages())
		}
		err := s.Context().Err()
		if err == nil {
			err = h.invoice(orders)
		}
		<-h.turn
		if err != nil && s.Context().Err() == nil {
			h.w.reportError(err)
			<-s.Context().Done() // a return would start a rebalance
		}
		if err != nil {
			break
		}
	}
	return nil
}

func (h invoicingHandler) invoice(orders []*sarama.ConsumerMessage) error {
	if err := h.producer.BeginTxn(); err != nil {
		return err
	}
	for _, order := range orders {
		h.producer.Input() <- &sarama.ProducerMessage{Topic: "invoices", Value: sarama.ByteEncoder(order.Value)}
	}
	if err := h.producer.AddMessageToTxn(orders[len(orders)-1], h.group, nil); err != nil {
		return err
	}
	time.Sleep(transactionWork)
	return h.producer.CommitTxn()
}
