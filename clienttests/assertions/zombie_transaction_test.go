//go:build long || e2e

package assertions

import (
	"context"
	"testing"

	"github.com/IBM/sarama"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// saramaRelay copies the first record of "in" to "out" in a transaction, whose commit names no member.
type saramaRelay struct {
	producer sarama.SyncProducer
	reached  chan struct{} // closed when it has the record
	proceed  chan struct{}
	result   chan error
}

func (*saramaRelay) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*saramaRelay) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (r *saramaRelay) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	m := <-claim.Messages()
	close(r.reached)
	<-r.proceed
	r.result <- r.copy(m)
	<-s.Context().Done()
	return nil
}

func (r *saramaRelay) copy(m *sarama.ConsumerMessage) error {
	if err := r.producer.BeginTxn(); err != nil {
		return err
	}
	if _, _, err := r.producer.SendMessage(&sarama.ProducerMessage{Topic: "out", Value: sarama.ByteEncoder(m.Value)}); err != nil {
		return err
	}
	if err := r.producer.AddMessageToTxn(m, "g", nil); err != nil {
		return err
	}
	return r.producer.CommitTxn()
}

// startSaramaRelay runs a relay as a supervised process with sarama's default client ID. It returns
// when the relay has its record.
func startSaramaRelay(k *fakekafka.Cluster, name, transactionalID string) *saramaRelay {
	r := &saramaRelay{reached: make(chan struct{}), proceed: make(chan struct{}), result: make(chan error, 1)}
	k.Go(name, func(ctx context.Context, p *fakekafka.Process) (err error) {
		config := sarama.NewConfig()
		config.Consumer.Offsets.Initial, config.Consumer.Offsets.AutoCommit.Enable = sarama.OffsetOldest, false
		config.Producer.Idempotent, config.Producer.RequiredAcks, config.Net.MaxOpenRequests = true, sarama.WaitForAll, 1
		config.Producer.Return.Successes, config.Producer.Transaction.ID = true, transactionalID
		if r.producer, err = sarama.NewSyncProducer(p.Addrs(), config); err != nil {
			return err
		}
		defer r.producer.Close()
		group, err := sarama.NewConsumerGroup(p.Addrs(), "g", config)
		if err != nil {
			return err
		}
		defer group.Close()
		return group.Consume(ctx, []string{"in"}, r)
	})
	<-r.reached
	return r
}

func (r *saramaRelay) finish() error {
	close(r.proceed)
	return <-r.result
}

func TestZombieTransactionWithoutAMember(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ zombieFirst, fenced bool }{
		"the zombie commits first":                    {zombieFirst: true},
		"the owner commits first":                     {},
		"a shared transactional ID fences the zombie": {zombieFirst: true, fenced: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := fakekafka.Start(t, fakekafka.Topic("in", 1), fakekafka.Topic("out", 1))
			g, record := k.Group("g"), fakekafka.V("order")
			k.Topic("in").Produce(record)
			zombie, ownerID := startSaramaRelay(k, "a", "relay-1"), "relay-2"
			if c.fenced {
				ownerID = "relay-1"
			}
			g.Member("a").Evict()
			owner := startSaramaRelay(k, "b", ownerID)

			if !c.zombieFirst {
				require.NoError(t, owner.finish())
			}
			require.Equal(t, c.fenced, zombie.finish() != nil)
			if c.zombieFirst {
				require.NoError(t, owner.finish())
			}

			if out := k.Topic("out").ReadCommitted(); c.fenced {
				out.AwaitRecords(t, fakekafka.InOrder(record))
				g.RequireSafeCommits(t)
			} else {
				out.AwaitRecords(t, fakekafka.InOrder(record, record))
				g.AwaitCommitted(t, "in", 0, 1)
				require.Contains(t, faketb.FatalMessage(t, g.RequireSafeCommits), "a: committed in-0 at offset 1 while b")
			}
		})
	}
}
