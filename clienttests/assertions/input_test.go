//go:build long || e2e

package assertions

import (
	"context"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// A reader consumes topics until ctx ends. If it has a group, that is g.
type reader func(ctx context.Context, p *fk.Process, topics ...string) error

func franzReader(opts ...kgo.Opt) reader {
	return func(ctx context.Context, p *fk.Process, topics ...string) error {
		cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(p.Addrs()...), kgo.Dialer(p.DialContext), kgo.ConsumeTopics(topics...)}, opts...)...)
		if err != nil {
			return err
		}
		defer cl.Close()
		work(ctx, cl)
		return nil
	}
}

func readWithKafkaGo(ctx context.Context, p *fk.Process, topics ...string) error {
	config := kafka.ReaderConfig{GroupID: "g", GroupTopics: topics}
	kafkagotest.ConfigureReader(p, p.Name(), &config)
	r := kafka.NewReader(config)
	defer r.Close()
	for ctx.Err() == nil {
		_, _ = r.ReadMessage(ctx) // the tests check the commits
	}
	return nil
}

type markingHandler struct{}

func (markingHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (markingHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (markingHandler) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		s.MarkMessage(m, "")
	}
	return nil
}

func readWithSarama(ctx context.Context, p *fk.Process, topics ...string) error {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	group, err := sarama.NewConsumerGroup(saramatest.Configure(p, p.Name(), config), "g", config)
	if err != nil {
		return err
	}
	defer group.Close()
	for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		_ = group.Consume(ctx, topics, markingHandler{}) // it fails while a topic is missing
	}
	return nil
}

func eachReader(t *testing.T, test func(t *testing.T, f fixture, start func(topics ...string), hasGroup bool)) {
	classic, creates := []kgo.Opt{kgo.ConsumerGroup("g"), kgo.DisableAutoCommit()}, kgo.AllowAutoTopicCreation()
	for name, read := range map[string]reader{
		"classic":                franzReader(classic...),
		"classic that creates":   franzReader(append(classic, creates)...),
		"consumer":               franzReader(append(classic, kgo.ServerSideBalancer())...),
		"consumer that creates":  franzReader(append(classic, kgo.ServerSideBalancer(), creates)...),
		"share":                  franzReader(kgo.ShareGroup("g")),
		"share that creates":     franzReader(kgo.ShareGroup("g"), creates),
		"no group":               franzReader(),
		"no group, that creates": franzReader(creates),
		"kafka-go":               readWithKafkaGo,
		"sarama":                 readWithSarama,
	} {
		for mode, autoCreates := range map[string]bool{"auto-creation": true, "no auto-creation": false} {
			t.Run(name+"/"+mode, func(t *testing.T) {
				inBubble(t, func(t *testing.T, f fixture) {
					f.g.SetConfig("share.auto.offset.reset", "earliest")
					require.NoError(t, f.k.Topic("orders").Produce(fk.V("a")))
					test(t, f, func(topics ...string) {
						f.k.Go("w", func(ctx context.Context, p *fk.Process) error { return read(ctx, p, topics...) })
					}, name[:2] != "no")
				}, fk.Topic("orders", 1), fk.AutoCreateTopics(autoCreates))
			})
		}
	}
}

func TestMisspelledTopicFailsTheWaitsOfEveryReader(t *testing.T) {
	for name, topics := range map[string][]string{"alone": {"ordres"}, "beside another": {"in", "ordres"}} {
		t.Run(name, func(t *testing.T) {
			eachReader(t, func(t *testing.T, f fixture, start func(...string), hasGroup bool) {
				start(topics...)
				if !hasGroup { // it counts as started at its first fetch, and adds a new topic to the next one
					time.Sleep(6 * time.Second)
				}
				require.Regexp(t, `"ordres".*"orders".*misspelled|"ordres".*did you mean "orders"`, faketb.FatalMessage(t, f.k.AwaitIdle))
				if hasGroup {
					require.Contains(t, faketb.FatalMessage(t, f.lagIsZero), "ordres")
				}
			})
		})
	}
}

func TestOneLookupOfAConsumerWithoutAGroupShowsAMisspelling(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.k.Topic("orders").Produce(fk.V("a"))
		f.fill(1)
		cl := f.client("direct", kgo.ConsumeTopics("in", "ordres"), kgo.MetadataMinAge(time.Minute), kgo.MetadataMaxAge(time.Hour))
		require.Equal(t, 1, cl.PollFetches(t.Context()).NumRecords())
		require.Contains(t, faketb.FatalMessage(t, f.k.AwaitIdle), `asks for the topic "ordres"`)
	}, fk.Topic("orders", 1))
}

func TestCorrectTopicPassesTheWaitsOfEveryReader(t *testing.T) {
	eachReader(t, func(t *testing.T, f fixture, start func(...string), hasGroup bool) {
		start("orders")
		f.k.AwaitIdle(t)
		if hasGroup {
			f.g.AwaitLag(t, 0)
		}
	})
}

func TestSimilarRetryTopicIsNoMisspelling(t *testing.T) {
	for name, creation := range map[string]kgo.Opt{"missing": kgo.ClientID("w"), "created": kgo.AllowAutoTopicCreation()} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) {
				f.worker("w", kgo.ConsumeTopics("orders", "orders-r"), creation)
				f.worker("retry", kgo.ConsumerGroup("retry"), kgo.ConsumeTopics("in", "orders.r"), creation)
				f.g.AwaitFetching(t)
				f.k.Group("retry").AwaitFetching(t)
				time.Sleep(time.Second)
				hold := f.k.On(fk.Fetch).From("w").Hold()
				hold.Await(t)
				require.NoError(t, f.k.Topic("orders").Produce(fk.V("a")))
				f.g.AwaitLag(t, 1)
				f.k.Group("retry").AwaitLag(t, 0)
				hold.Release()
				f.k.AwaitIdle(t)
				f.g.RequireCommitted(t, "orders", 0, 1)
			}, fk.Topic("orders", 1))
		})
	}
}

func TestLookupOfAnAdminClientIsNoMisspelling(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		require.NoError(t, f.k.Topic("audit-us").Produce(fk.V("a")))
		_, err := kadm.NewClient(f.client("admin")).ListTopics(t.Context(), "audit-eu")
		require.NoError(t, err)
		time.Sleep(time.Minute)
		f.k.AwaitIdle(t)
	}, fk.Topic("audit-us", 1))
}

func TestTopicThatAnInstanceCreatesCanBeMisspelled(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.k.Go("w", func(ctx context.Context, p *fk.Process) error {
			if _, err := kadm.NewClient(f.client("admin", kgo.SeedBrokers(p.Addrs()...))).CreateTopic(ctx, 1, 1, nil, "ordres"); err != nil {
				return err
			}
			return franzReader(kgo.ConsumerGroup("g"), kgo.DisableAutoCommit())(ctx, p, "ordres")
		})
		f.g.AwaitLag(t, 0)
		require.NoError(t, f.k.Topic("orders").Produce(fk.V("a")))
		require.Contains(t, faketb.FatalMessage(t, f.lagIsZero), `w asks for the topic "ordres"`)
	}, fk.Topic("orders", 1))
}

// The instance connects after its time to start is over, and then needs time to join.
func TestAwaitIdleWaitsForASlowStartIfThereIsInput(t *testing.T) {
	inRelayTest(t, func(r relayTest) {
		r.k.Go("a", func(ctx context.Context, p *fk.Process) error {
			time.Sleep(7 * time.Second)
			if err := r.client(kgo.SeedBrokers(p.Bootstrap()), kgo.ConsumerGroup("ping"), kgo.ConsumeTopics("none")).Ping(ctx); err != nil {
				return err
			}
			time.Sleep(time.Second)
			return r.run(ctx, p.Bootstrap())
		})
		r.order()
		r.k.AwaitIdle(r)
		r.k.Topic("receipts").RequireRecords(r, fk.InOrder(fk.V("order")))
	})
}
