//go:build long || e2e

package assertions

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// Each scenario must fail with the advice in its key, and pass when it follows that advice.
func TestRemediesOfFailedWaits(t *testing.T) {
	for advice, scenario := range waitRemedies {
		for _, follows := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/%t", advice, follows), func(t *testing.T) {
				inRelayTest(t, func(r relayTest) {
					if text := r.message(20*time.Second, scenario(r, follows)); follows {
						require.Empty(r, text)
					} else {
						require.Contains(r, text, advice)
					}
				})
			})
		}
	}
}

func either[T any](follows bool, fixed, broken T) T {
	if follows {
		return fixed
	}
	return broken
}

var waitRemedies = map[string]func(r relayTest, follows bool) waitFunc{
	"with the address of this cluster": func(r relayTest, follows bool) waitFunc {
		r.client(kgo.SeedBrokers(either(follows, r.k.Bootstrap(), "fakekafka.invalid:1")))
		return r.stable(1)
	},
	"session.timeout.ms must be from 6000": func(r relayTest, follows bool) waitFunc {
		r.start("a", kgo.SessionTimeout(either(follows, 6*time.Second, 5*time.Second)))
		return r.stable(1)
	},
	"only with auto.offset.reset=earliest": func(r relayTest, follows bool) waitFunc {
		r.order()
		r.start("a", kgo.ConsumeResetOffset(either(follows, kgo.NewOffset().AtStart(), kgo.NewOffset().AtEnd())))
		return r.receipt
	},
	"use FastForward to skip the wait": func(r relayTest, follows bool) waitFunc {
		if r.crashOwner(); follows {
			r.k.FastForward(45 * time.Second)
		}
		r.order()
		return r.receipt
	},
	"FastForward must skip that much more": func(r relayTest, follows bool) waitFunc {
		r.crashOwner()
		r.k.FastForward(either(follows, 45*time.Second, time.Second))
		return r.stable(1)
	},
	"commit.interval.ms": func(r relayTest, follows bool) waitFunc {
		cl := r.client(kgo.Balancers(renamedBalancer{kgo.RangeBalancer(), "stream"}))
		r.order()
		cl.PollFetches(r.Context())
		time.AfterFunc(either(follows, time.Second, 30*time.Second), func() { _ = cl.CommitUncommittedOffsets(r.Context()) })
		return r.noLag
	},
	"commit the record's offset + 1": func(r relayTest, follows bool) waitFunc {
		r.k.Topic("orders").Produce(fk.V("a"), fk.V("b"))
		cl := r.client()
		last := cl.PollFetches(r.Context()).Records()[1].Offset
		cl.CommitOffsetsSync(r.Context(), map[string]map[int32]kgo.EpochOffset{"orders": {0: {Epoch: -1, Offset: either(follows, last+1, last)}}}, nil)
		return r.noLag
	},
	"give each consumer its own client.id": func(r relayTest, follows bool) waitFunc {
		fetches := r.k.On(fk.Fetch).Hold() // otherwise their order would tell the consumers apart
		r.client(kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		r.client(kgo.ConsumerGroup("audit"), kgo.ClientID(either(follows, "audit", "kgo")))
		time.Sleep(time.Second)
		fetches.Release()
		time.Sleep(time.Second)
		r.openTransaction("orders")
		return r.noLag
	},
	"delete those offsets": func(r relayTest, follows bool) waitFunc {
		r.order()
		r.g.SetCommitted("orders", map[int32]int64{0: 0})
		cl := r.client(kgo.ConsumeTopics("receipts"))
		if r.g.AwaitStable(r, 1); follows {
			topic := kmsg.OffsetDeleteRequestTopic{Topic: "orders", Partitions: make([]kmsg.OffsetDeleteRequestTopicPartition, 1)}
			_, err := cl.Request(r.Context(), &kmsg.OffsetDeleteRequest{Group: "billing", Topics: []kmsg.OffsetDeleteRequestTopic{topic}})
			require.NoError(r, err)
		}
		return r.noLag
	},
	`limit the check with Only("receipts")`: func(r relayTest, follows bool) waitFunc {
		r.client(kgo.ConsumeTopics("orders", "receipts")).PauseFetchTopics("orders")
		return either(follows, r.g.Only("receipts"), r.g).Fetching
	},
	`lag instead, with Only("receipts")`: func(r relayTest, follows bool) waitFunc {
		r.client(kgo.ConsumeTopics("orders", "receipts")).PauseFetchTopics("orders")
		r.order()
		r.g.AwaitStable(r, 1)
		r.g = r.g.Only("receipts")
		return either(follows, r.noLag, r.k.Idle)
	},
	"call AwaitStable(t, 1)": func(r relayTest, follows bool) waitFunc {
		r.g.Lockstep()
		if r.start("a"); follows {
			r.g.AwaitStable(r, 1)
		}
		r.order()
		return r.receipt
	},
	"call Lockstep on the group to keep a removed member out": func(r relayTest, follows bool) waitFunc {
		if follows {
			r.g.Lockstep()
		}
		r.start("a")
		r.g.AwaitStable(r, 1)
		r.g.Member("a").Evict()
		time.Sleep(10 * time.Second)
		return r.stable(0)
	},
	`did you mean "orders"?`: func(r relayTest, follows bool) waitFunc {
		r.start("a", kgo.ConsumeTopics(either(follows, "orders", "oders")))
		r.order()
		return r.receipt
	},
	`did you mean "scope1-invoices"?`: func(r relayTest, follows bool) waitFunc {
		r = r.scope()
		r.k.Topic("invoices").Create(1)
		r.start("a", kgo.ConsumeTopics(either(follows, r.k.Name("invoices"), "invoices")))
		return r.stable(1)
	},
	`"billing": is one of them misspelled?`: func(r relayTest, follows bool) waitFunc {
		r.start("a", kgo.ConsumerGroup(either(follows, "billing", "biling")))
		return r.stable(1)
	},
	`"receipts": is one of them misspelled?`: func(r relayTest, follows bool) waitFunc {
		r.start("a", kgo.AllowAutoTopicCreation(), kgo.DefaultProduceTopic(either(follows, "receipts", "receipt")))
		r.order()
		return r.receipt
	},
	"after its next metadata refresh": func(r relayTest, follows bool) waitFunc {
		r.start("a")
		if r.addPartition(); follows {
			time.Sleep(10 * time.Minute)
		}
		return r.noLag
	},
	"only with WatchPartitionChanges": func(r relayTest, follows bool) waitFunc {
		r.reader(kafka.ReaderConfig{Topic: "orders", WatchPartitionChanges: follows})
		r.addPartition()
		return r.stable(1)
	},
	"create the topics before you start the consumer": func(r relayTest, follows bool) waitFunc {
		if follows {
			r.k.Topic("refunds").Create(1)
		}
		r.reader(kafka.ReaderConfig{Topic: "refunds"})
		r.g.AwaitStable(r, 1)
		r.k.Topic("refunds").Produce(fk.V("refund"))
		return r.stable(1)
	},
	"raise WaitLimit, or the timeout": func(r relayTest, follows bool) waitFunc {
		r.k.Go("a", func(ctx context.Context, p *fk.Process) error {
			time.Sleep(25 * time.Second)
			return r.run(ctx, p.Bootstrap())
		})
		return func(ctx context.Context) error { return r.g.Stable(either(follows, r.Context(), ctx), 1) }
	},
}

// crashOwner starts two services, and crashes the one that owns the partition.
func (r relayTest) crashOwner() {
	owner := r.start("a")
	r.g.AwaitStable(r, 1)
	r.start("b")
	r.g.AwaitStable(r, 2)
	owner.Crash()
}

// addPartition adds a partition with a record, after the group's only member has started.
func (r relayTest) addPartition() {
	r.g.AwaitFetching(r)
	time.Sleep(time.Minute)
	r.k.Topic("orders").AddPartitions(1)
	r.k.Topic("orders").Produce(fk.V("order").On(1))
}

func (r relayTest) reader(config kafka.ReaderConfig) {
	config.GroupID = r.g.ID()
	kafkagotest.ConfigureReader(r.k, "reader", &config)
	reader := kafka.NewReader(config)
	r.Cleanup(func() { reader.Close() })
}
