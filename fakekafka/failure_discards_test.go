package fakekafka_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// discardOptions give a cluster whose offsets and producers expire within the hour.
var discardOptions = []fk.Option{
	fk.Brokers(2), fk.Config("offsets.retention.minutes", "30"), fk.Config("producer.id.expiration.ms", "1800000"),
}

// discard is something that the broker can discard or reject for any topic, which does not exist yet.
type discard struct {
	cause string // a part of its line; $topic stands for the topic
	setup []fk.TopicConfig
	// happen makes the broker discard it. Only a missing topic has not been created with setup.
	happen  func(t *testing.T, k *fk.Cluster, topic string)
	missing bool
	// ofInput and ofAwaited say in which role of the topic a failure names it.
	ofInput, ofAwaited bool
}

func dialLeader(t *testing.T, k *fk.Cluster, client, topic string) *raw {
	return dialBroker(t, k, client, k.Addrs()[k.Topic(topic).Leader(0)-1])
}

// beginTransaction starts a transaction of the client shop in a topic.
func beginTransaction(t *testing.T, k *fk.Cluster, topic string) *rawTxn {
	id := k.Name("shop-1")
	find := versioned(kmsg.NewPtrFindCoordinatorRequest(), 3)
	find.CoordinatorKey, find.CoordinatorType = id, 1
	node := dialRaw(t, k, "shop").Do(find).(*kmsg.FindCoordinatorResponse).NodeID
	x := dialBroker(t, k, "shop", k.Addrs()[node-1]).transaction(id)
	x.add(k.Name(topic), 0)
	return x
}

func produceIdempotently(t *testing.T, k *fk.Cluster, topic string) {
	batch, err := partitionlog.BuildBatch([]partitionlog.Record{{Value: []byte("x"), Timestamp: time.Now().UnixMilli()}},
		partitionlog.BatchOptions{Codecs: new(partitionlog.Codecs), Idempotent: true, ProducerID: 7})
	require.NoError(t, err)
	req := produceTo(t, k.Name(topic), 0)
	req.Topics[0].Partitions[0].Records = batch
	require.Equal(t, map[int32]fk.ErrorCode{0: fk.NoError}, producedCodes(dialLeader(t, k, "shop", topic).Do(req)))
}

// failLookup looks up a missing topic, which the broker then creates if create is set.
func failLookup(t *testing.T, conn *raw, topic string, create bool) {
	req := metadataOf(topic)
	req.AllowAutoTopicCreation = create
	require.EqualValues(t, fk.UnknownTopicOrPartition, conn.Do(req).(*kmsg.MetadataResponse).Topics[0].ErrorCode)
	synctest.Wait()
}

func expireOldRecord(_ *testing.T, k *fk.Cluster, topic string) {
	k.Topic(topic).Produce(fk.Record{Value: []byte("old"), Timestamp: time.Now().AddDate(0, -1, 0)})
	k.FastForward(6 * time.Minute)
}

var discards = map[string]discard{
	"retention": {
		cause: "offset 0 of $topic-0 was deleted by retention: retention.ms is 604800000", ofInput: true, ofAwaited: true,
		happen: expireOldRecord,
	},
	"deletion": {
		cause: "offsets 0 to 1 of $topic-0 were deleted by the test", ofInput: true, ofAwaited: true,
		happen: func(_ *testing.T, k *fk.Cluster, topic string) {
			k.Topic(topic).Produce(fk.V("a"), fk.V("b"))
			k.Topic(topic).DeleteRecords(0, 1)
			k.Topic(topic).DeleteRecords(0, 2)
		},
	},
	"request": {
		cause: `offset 0 of $topic-0 was deleted by a DeleteRecords request of client "janitor"`, ofInput: true, ofAwaited: true,
		happen: func(t *testing.T, k *fk.Cluster, topic string) {
			k.Topic(topic).Produce(fk.V("a"))
			dialLeader(t, k, "janitor", topic).deleteRecords(k.Name(topic), 0, 1)
		},
	},
	"compaction": {
		cause: "compaction removed 1 record of $topic-0", ofInput: true, ofAwaited: true,
		setup: []fk.TopicConfig{fk.With("cleanup.policy", "compact")},
		happen: func(_ *testing.T, k *fk.Cluster, topic string) {
			k.Topic(topic).Produce(fk.KV("k", "a"), fk.KV("k", "b"))
			k.Topic(topic).Compact()
		},
	},
	"truncation": {
		cause: "$topic-0 lost offsets 0 to 0", ofInput: true, ofAwaited: true,
		setup: []fk.TopicConfig{fk.Replicas(2)},
		happen: func(_ *testing.T, k *fk.Cluster, topic string) {
			k.Topic(topic).Produce(fk.V("a"))
			k.Topic(topic).Replica(0, k.Topic(topic).Followers(0)[0]).ElectUncleanAt(0)
		},
	},
	"transaction": {
		cause: `of client "shop", and fenced its producer: its timeout of 1m0s has passed`, ofInput: true, ofAwaited: true,
		happen: func(t *testing.T, k *fk.Cluster, topic string) {
			beginTransaction(t, k, topic)
			k.FastForward(2 * time.Minute)
		},
	},
	"producer": {
		cause: "$topic-0 forgot 1 idle producer (producer.id.expiration.ms is 1800000)", ofAwaited: true,
		happen: func(t *testing.T, k *fk.Cluster, topic string) {
			produceIdempotently(t, k, topic)
			k.FastForward(time.Hour)
			produceIdempotently(t, k, topic)
			require.EqualValues(t, 2, k.Topic(topic).EndOffset(0), "the retry is stored too")
		},
	},
	"offset": {
		cause: "billing for $topic-0 expired (offsets.retention.minutes)", ofInput: true,
		happen: func(_ *testing.T, k *fk.Cluster, topic string) {
			group := "billing"
			if topic != "orders" {
				group = "other-billing"
			}
			k.Group(group).SetCommitted(topic, map[int32]int64{0: 0})
			k.FastForward(time.Hour)
		},
	},
	"lookup": {
		cause: `"$topic" by client "shop" failed with UNKNOWN_TOPIC_OR_PARTITION: the topic was created later`, ofAwaited: true, missing: true,
		happen: func(t *testing.T, k *fk.Cluster, topic string) {
			conn := dialRaw(t, k, "shop")
			failLookup(t, conn, k.Name(topic), false)
			k.Topic(topic).Create(1)
			conn.Do(metadataOf(k.Name(topic)))
		},
	},
	"first-write": {
		cause: `"$topic" by client "shop" failed with UNKNOWN_TOPIC_OR_PARTITION`, ofAwaited: true, missing: true,
		happen: func(t *testing.T, k *fk.Cluster, topic string) {
			failLookup(t, dialRaw(t, k, "shop"), k.Name(topic), true)
			produceIdempotently(t, k, topic)
		},
	},
	"auto-creation": {
		cause: `"$topic" by client "shop" failed with UNKNOWN_TOPIC_OR_PARTITION: the broker creates`, ofAwaited: true, missing: true,
		happen: func(t *testing.T, k *fk.Cluster, topic string) {
			conn := dialRaw(t, k, "shop")
			failLookup(t, conn, k.Name(topic), true)
			conn.Do(metadataOf(k.Name(topic)))
		},
	},
}

// play makes the broker discard something of a topic, and then completes the pipeline.
func (d discard) play(t *testing.T, k *fk.Cluster, topic string) {
	if !d.missing {
		k.Topic(topic).Create(1, d.setup...)
	}
	d.happen(t, k, topic)
	completePipeline(t, k, topic)
}

// completePipeline creates orders and receipts, except the existing one, and starts the group billing.
func completePipeline(t *testing.T, k *fk.Cluster, existing string) {
	for _, topic := range []string{"orders", "receipts"} {
		if topic != existing {
			k.Topic(topic).Create(1)
		}
	}
	k.Join("billing", fk.Member{ClientID: "worker", Topics: []string{"orders"}})
	k.Group("billing").AwaitStable(t, 1)
}

func hasReceipt(k *fk.Cluster) func(context.Context) error {
	return func(ctx context.Context) error {
		return k.Topic("receipts").Has(ctx, fk.AtLeastOnce(fk.V("receipt")))
	}
}

// requireNoDiscard requires that a wait fails without a line about a discard. Only those start with a time.
func requireNoDiscard(t *testing.T, wait func(context.Context) error) {
	t.Helper()
	synctest.Wait()
	assert.NotContains(t, omittedText.ReplaceAllString(timeoutMessage(t, wait), ""), "\n    at +")
}

func TestFailureNamesWhatTheBrokerDiscarded(t *testing.T) {
	file := newFailureFile(t)
	for name, d := range discards {
		for topic, isNamed := range map[string]bool{"orders": d.ofInput, "receipts": d.ofAwaited, "audit": false} {
			t.Run(name+"/"+topic, func(t *testing.T) {
				file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
					d.play(t, k, topic)
					switch {
					case isNamed:
						cause := strings.ReplaceAll(d.cause, "$topic", topic)
						f.timeout(name+"/"+topic, cause, hasReceipt(k))
						if topic == "orders" {
							assert.Contains(t, timeoutMessage(t, hasCommitted(k)), cause)
						} else {
							requireNoDiscard(t, hasCommitted(k))
						}
					case name == "offset": // any group may lead to the awaited topic, but not to a group's commit
						requireNoDiscard(t, hasCommitted(k))
					default:
						requireNoDiscard(t, hasReceipt(k))
					}
				}, discardOptions...)
			})
		}
		t.Run(name+"/scopes", func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, _ *failures) {
				own, other, topic := k.Scope(t), k.Scope(t), "receipts"
				if !d.ofAwaited {
					topic = "orders"
				}
				d.play(t, own, topic)
				completePipeline(t, other, "")
				requireNoDiscard(t, hasReceipt(other))
				assert.Contains(t, timeoutMessage(t, hasReceipt(own)), strings.ReplaceAll(d.cause, "$topic", own.Name(topic)))
			}, discardOptions...)
		})
	}
}

func hasCommitted(k *fk.Cluster) func(context.Context) error {
	return func(ctx context.Context) error { return k.Group("billing").CommittedAt(ctx, "orders", 0, 1) }
}

// dialInstance starts an instance that does nothing, and returns a connection to its address.
func dialInstance(t *testing.T, k *fk.Cluster, name string) *raw {
	addr := make(chan string, 1)
	k.Go(name, func(ctx context.Context, p *fk.Process) error {
		addr <- p.Addrs()[0]
		<-ctx.Done()
		return nil
	})
	return dialBroker(t, k, name, <-addr)
}

func TestFailureNamesADiscardOfAnInstance(t *testing.T) {
	file := newFailureFile(t)
	for name, c := range map[string]struct {
		happen func(*testing.T, *fk.Cluster, *raw)
		cause  string
	}{
		"lookup": {func(t *testing.T, _ *fk.Cluster, conn *raw) { failLookup(t, conn, "audit", true) }, `a lookup of topic "audit" by client "shop" failed`},
		"transaction": {func(_ *testing.T, k *fk.Cluster, conn *raw) {
			k.Topic("audit").Create(1)
			conn.transaction("shop-1").add("audit", 0)
			k.FastForward(2 * time.Minute)
		}, "its timeout of 1m0s has passed"},
		"transactional-id": {func(t *testing.T, k *fk.Cluster, conn *raw) {
			x := conn.transaction("shop-1")
			k.FastForward(3 * time.Minute)
			requireNoDiscard(t, hasReceipt(k))
			end := versioned(kmsg.NewPtrEndTxnRequest(), 3)
			end.TransactionalID, end.ProducerID = x.id, x.producer
			require.EqualValues(t, fk.InvalidProducerIDMapping, conn.Do(end).(*kmsg.EndTxnResponse).ErrorCode)
		}, `transactional.id "shop-1" of client "shop" expired`},
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				c.happen(t, k, dialInstance(t, k, "shop"))
				f.timeout(name, c.cause, hasReceipt(k))
			}, fk.Topic("receipts", 1), fk.Config("transactional.id.expiration.ms", "60000"),
				fk.Config("transaction.remove.expired.transaction.cleanup.interval.ms", "60000"))
		})
	}
}

func TestFailureOmitsHarmlessDiscards(t *testing.T) {
	t.Parallel()
	for name, happen := range map[string]func(*testing.T, *fk.Cluster){
		"a lookup before the client creates the topic": func(t *testing.T, k *fk.Cluster) {
			k.Topic("receipts").Delete()
			conn := dialInstance(t, k, "shop")
			failLookup(t, conn, "receipts", false)
			created := conn.Do(brokertest.CreateTopicsRequest(brokertest.NewTopic("receipts", 1, 1)))
			require.Zero(t, created.(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode)
		},
		"a lookup before a write to another topic": func(t *testing.T, k *fk.Cluster) {
			conn := dialInstance(t, k, "shop")
			failLookup(t, conn, "audit", true)
			conn.Do(produceTo(t, "audit", 0))
		},
		"a lookup before a read of another topic": func(t *testing.T, k *fk.Cluster) {
			conn := dialInstance(t, k, "shop")
			failLookup(t, conn, "audit", true)
			conn.Do(fetchFrom(0, 0, -1, "audit", 0))
		},
		"input that was deleted after it was read": func(t *testing.T, k *fk.Cluster) {
			commitFriday(t, k)
			k.Topic("orders").DeleteRecords(0, 1)
		},
		"an expired offset that was committed again": func(t *testing.T, k *fk.Cluster) {
			commitFriday(t, k)
			k.FastForward(2 * time.Hour)
			require.Zero(t, joinCopier(t, k).Commit("orders", 0, 1))
		},
		"an expired producer that stays idle": func(t *testing.T, k *fk.Cluster) {
			produceIdempotently(t, k, "receipts")
			k.FastForward(48 * time.Hour)
		},
		"a transaction that its producer aborted": func(t *testing.T, k *fk.Cluster) { beginTransaction(t, k, "receipts").end(false) },
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				happen(t, k)
				requireNoDiscard(t, hasReceipt(k))
			}, copierOptions...)
		})
	}
}

func TestFailureNamesInputThatAReaderWithoutAGroupMissed(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		expireOldRecord(t, k, "orders")
		copier{conn: dialRaw(t, k, "reader")}.fetch(1)
		f.timeout("deleted", "offset 0 of orders-0 was deleted by retention", hasReceipt(k))
	}, copierOptions...)
}

func TestFailureKeepsCertainCausesBeforeDiscards(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		for p := range int32(3) {
			k.Topic("receipts").Produce(fk.V("a").On(p))
			k.Topic("receipts").DeleteRecords(p, 1)
		}
		f.timeout("alone", "was deleted by the test (… and 2 more discards or rejections)", hasReceipt(k))
		for id := 2; id <= 5; id++ {
			k.Broker(id).Stop()
		}
		f.timeout("one-spare-line", "was deleted by the test", hasReceipt(k))
		k.Broker(6).Stop()
		text := f.timeout("no-spare-line", "broker 6 is not running", hasReceipt(k))
		for id := 2; id <= 6; id++ {
			assert.Contains(t, text, fmt.Sprintf("broker %d is not running", id))
		}
		assert.NotContains(t, text, "deleted")
	}, fk.Brokers(6), fk.Topic("receipts", 3))
}

// Offset 0 has leader epoch 0, and the offsets 1 and 2 have epoch 1.
func TestFailureNamesACommitWithAnOldLeaderEpoch(t *testing.T) {
	file := newFailureFile(t)
	for _, epochs := range [][]int32{{0}, {1}, {-1}, {0, 2}, {0, -1}} { // of successive commits
		t.Run(fmt.Sprint(epochs), func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				k.Topic("orders").Produce(fk.V("a"))
				k.Topic("orders").BumpLeaderEpoch(0)
				k.Topic("orders").Produce(fk.V("b"), fk.V("c"))
				k.Topic("orders").BumpLeaderEpoch(0)
				old := joinCopier(t, k)
				old.fetch(0)
				for _, epoch := range epochs {
					commit := versioned(kmsg.NewPtrOffsetCommitRequest(), 8)
					commit.Topics = []kmsg.OffsetCommitRequestTopic{{
						Topic: "orders", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 3, LeaderEpoch: epoch}},
					}}
					resp, err := old.Ask(commit)
					require.NoError(t, err)
					require.Zero(t, resp.(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
				}
				old.Leave()
				old.conn.Close()
				joinCopier(t, k).fetch(1)
				k.Topic("receipts").Produce(fk.V("b"))
				if epochs[len(epochs)-1] == 0 {
					f.assertion("replay", "the commit of offset 3 has leader epoch 0, which ends at offset 1", k.Topic("receipts").RequireNoMore)
				} else { // the application has gone back by itself
					assert.NotContains(t, failure(t, k.Topic("receipts").RequireNoMore), "epoch")
				}
			}, copierOptions...)
		})
	}
}
