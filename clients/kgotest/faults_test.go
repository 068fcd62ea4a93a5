package kgotest_test

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/adaptertest"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestFaults(t *testing.T) {
	long.Only(t)
	t.Parallel()
	differences := []adaptertest.Difference{
		{Name: "a producer gives up sooner on a topic that it has used", Scenarios: "^unknown topic/producer/"},
	}
	if !kgotest.AtLeast1225() { // later releases retry a heartbeat that cannot connect
		differences = append(differences, adaptertest.Difference{
			Name: "an early heartbeat ends the session", Scenarios: "^outage/(idle|busy) member/", Phase: true,
		})
	}
	// After its linger, a producer asks for its ID even without a leader, and holds a mutex during the
	// backoff. The wall clock's timers find the new leader within that backoff, and then need the mutex.
	client().TestFaults(t, adaptertest.Matrix{Freezes: "^no leader/new producer/.*/wall$", Differences: differences})
}

// The application's retry limits apply to a missing topic for as long as at the default timers.
func TestMissingTopicFailsAsLateAsAtDefaults(t *testing.T) {
	t.Parallel()
	for name, app := range map[string][]kgo.Opt{
		"defaults":            nil,
		"UnknownTopicRetries": {kgo.UnknownTopicRetries(9)},
		"RecordRetries":       {kgo.UnknownTopicRetries(-1), kgo.RecordRetries(6)},
		"MetadataMinAge":      {kgo.MetadataMinAge(20 * time.Millisecond)},
	} {
		// This is the default backoff without its jitter, so that the times are comparable.
		app = append(app, kgo.RetryBackoffFn(func(n int) time.Duration {
			return min(125*time.Millisecond<<n, 5*time.Second)
		}))
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			elapsed := func(inBubble bool, opts ...fk.ClientOption) time.Duration {
				target := adaptertest.Fixed(k.ClientConfig("producer", opts...))
				target.InBubble = inBubble
				cl, began := newClient(t, kgotest.Opts(target, "producer"), app...), time.Now()
				if cl.ProduceSync(t.Context(), &kgo.Record{Topic: "missing"}).FirstErr() == nil {
					t.Fatal("wrote to a missing topic")
				}
				return time.Since(began)
			}
			if wall, bubble, own := elapsed(false), elapsed(true), elapsed(true, fk.KeepTimers()); wall != own || (bubble-own).Abs() > own/10 {
				t.Errorf("%s: failed after %v, in a bubble after %v, and with KeepTimers after %v", name, wall, bubble, own)
			}
		})
	}
}

// docs/clients.md lists this difference, and the option that removes it.
func TestRecordRetriesLastLongerWithDefaultMetadataMinAge(t *testing.T) {
	t.Parallel()
	survives := func(app ...kgo.Opt) (ok bool) {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			cl := newClient(t, kgotest.Opts(k, "producer"), append(app, kgo.RecordRetries(3))...)
			must(t, cl.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr())
			defer time.AfterFunc(4*time.Second, k.On(fk.Produce).Fail(fk.NotEnoughReplicas).Remove).Stop()
			ok = cl.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr() == nil
		}, fk.Topic("orders", 1))
		return ok
	}
	if short, own := survives(), survives(kgo.MetadataMinAge(5*time.Second)); short || !own {
		t.Errorf("survived with the adapter's MetadataMinAge: %v, with the default: %v; want false, true", short, own)
	}
}

// commit is CommitRecords without its mutex, which stops a bubble's clock if the member rejoins.
func commit(ctx context.Context, cl *kgo.Client, group string, r *kgo.Record) error {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Group = group
	req.MemberID, req.Generation = cl.GroupMetadata()
	req.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: r.Topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{
		{Partition: r.Partition, Offset: r.Offset + 1, LeaderEpoch: r.LeaderEpoch},
	}}}
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

// The commit in OnPartitionsRevoked has a context of the client, as a heartbeat does.
func TestFinalCommitInAnOutageEndsAsAtDefaults(t *testing.T) {
	t.Parallel()
	commits := func(opts ...fk.ClientOption) (ok bool) {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			k.Topic("orders").Produce(fk.V("a"))
			cl := newClient(t, kgotest.Opts(k, "worker", opts...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"),
				kgo.DisableAutoCommit(), kgo.OnPartitionsRevoked(func(ctx context.Context, cl *kgo.Client, lost map[string][]int32) {
					if len(lost) > 0 {
						k.Broker(1).Stop()
						time.AfterFunc(1200*time.Millisecond, func() { k.Broker(1).Start() })
						ok = cl.CommitUncommittedOffsets(ctx) == nil
					}
				}))
			must(t, cl.PollFetches(t.Context()).Err())
			cl.Close()
			time.Sleep(2 * time.Second)
		}, fk.Topic("orders", 1))
		return ok
	}
	if short, own := commits(), commits(fk.KeepTimers()); short != own {
		t.Errorf("committed with the adapter's timers: %v, with KeepTimers: %v", short, own)
	}
}

// From 1.22.5, franz-go retries a commit that cannot connect.
func TestCommitInAnOutageEndsAsAtDefaults(t *testing.T) {
	t.Parallel()
	for timers, opts := range map[string][]fk.ClientOption{"short": nil, "own": {fk.KeepTimers()}} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			k.Topic("orders").Produce(fk.V("a"))
			cl := newClient(t, kgotest.Opts(k, "worker", opts...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
			fetches := cl.PollFetches(t.Context())
			must(t, fetches.Err())
			k.Broker(1).Stop()
			time.AfterFunc(2*time.Second, func() { k.Broker(1).Start() })
			if err := cl.CommitUncommittedOffsets(t.Context()); (err == nil) != kgotest.AtLeast1225() {
				t.Errorf("with %s timers, the commit returned %v", timers, err)
			}
			time.Sleep(15 * time.Second)
		}, fk.Topic("orders", 1))
	}
}
