//go:build long || e2e

// Package assertions checks the group assertions against what real clients receive and commit.
package assertions

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// fixture is a cluster with the topic "in" and the group "g".
type fixture struct {
	t *testing.T
	k *fakekafka.Cluster
	g *fakekafka.Group
}

func start(t *testing.T, partitions int, opts ...fakekafka.Option) fixture {
	k := fakekafka.Start(t, append(opts, fakekafka.Topic("in", partitions))...)
	return fixture{t, k, k.Group("g")}
}

// inBubble runs a test with one partition in a synctest bubble, where waiting takes no real time.
func inBubble(t *testing.T, test func(*testing.T, fixture), opts ...fakekafka.Option) {
	synctest.Test(t, func(t *testing.T) { test(t, start(t, 1, append(opts, fakekafka.InMemoryNetwork())...)) })
}

var latest = kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd())

func (f fixture) client(id string, opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(f.k.Bootstrap()), kgo.Dialer(f.k.DialContext), kgo.ClientID(id),
		kgo.HeartbeatInterval(300 * time.Millisecond), kgo.FetchMaxWait(300 * time.Millisecond),
		kgo.MetadataMinAge(10 * time.Millisecond),
		kgo.RetryBackoffFn(func(int) time.Duration { return 10 * time.Millisecond }),
	}, opts...)...)
	require.NoError(f.t, err)
	f.t.Cleanup(cl.Close)
	return cl
}

func (f fixture) consumer(id string, opts ...kgo.Opt) *kgo.Client {
	return f.client(id, append([]kgo.Opt{
		kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"), kgo.DisableAutoCommit(), kgo.Balancers(kgo.RangeBalancer()),
	}, opts...)...)
}

// fill produces n batches of one record.
func (f fixture) fill(n int) {
	for range n {
		require.NoError(f.t, f.k.Topic("in").Produce(fakekafka.V("x")))
	}
}

func (f fixture) commit(cl *kgo.Client, partition int32, offset int64) {
	f.t.Helper()
	last := &kgo.Record{Topic: "in", Partition: partition, Offset: offset - 1, LeaderEpoch: -1}
	require.NoError(f.t, cl.CommitRecords(f.t.Context(), last))
}

// reset commits from outside the group, as kafka-consumer-groups.sh does.
func (f fixture) reset(partition int32, offset int64) {
	var offsets kadm.Offsets
	offsets.AddOffset("in", partition, offset, -1)
	require.NoError(f.t, kadm.NewClient(f.client("admin")).CommitAllOffsets(f.t.Context(), "g", offsets))
}

// poll returns the records that arrive within two seconds of a bubble's time.
func poll(cl *kgo.Client) (records []*kgo.Record) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	for ctx.Err() == nil {
		records = append(records, cl.PollFetches(ctx).Records()...)
	}
	return records
}

// canceled returns a context with which a wait checks its condition once.
func canceled(t *testing.T) context.Context {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	return ctx
}
