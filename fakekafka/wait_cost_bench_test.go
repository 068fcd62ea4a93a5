//go:build unix

package fakekafka_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// BenchmarkWaitBesideRequests reports the CPU time of 1,000 requests of a member with 1,000 partitions
// while a wait runs, as a multiple of the time without one. The requests never let the wait pass.
func BenchmarkWaitBesideRequests(b *testing.B) {
	type wait = func(context.Context, *fk.Cluster, *fk.Group) error
	waits := []struct {
		name string
		wait wait
	}{
		{"AwaitLag", func(ctx context.Context, _ *fk.Cluster, g *fk.Group) error { return g.LagAtMost(ctx, 0) }},
		{"AwaitIdle", func(ctx context.Context, k *fk.Cluster, _ *fk.Group) error { return k.Idle(ctx) }},
		{"AwaitCommitted", func(ctx context.Context, _ *fk.Cluster, g *fk.Group) error { return g.CommittedAt(ctx, "t", 0, 9) }},
		{"AwaitStable", func(ctx context.Context, _ *fk.Cluster, g *fk.Group) error { return g.Stable(ctx, 2) }},
		{"AwaitOwner", func(ctx context.Context, _ *fk.Cluster, g *fk.Group) error { return g.Owned(ctx, "t", 0, "b") }},
		{"AwaitAssignment", func(ctx context.Context, _ *fk.Cluster, g *fk.Group) error {
			return g.Assigned(ctx, fk.Assignment{"a": nil})
		}},
		{"AwaitFetching", func(ctx context.Context, _ *fk.Cluster, g *fk.Group) error { return g.Fetching(ctx) }},
		{"AwaitBalanced", func(ctx context.Context, _ *fk.Cluster, g *fk.Group) error { return g.Balanced(ctx, "other") }},
		{"AwaitRecords", func(ctx context.Context, k *fk.Cluster, _ *fk.Group) error {
			return k.Topic("t").Has(ctx, fk.AnyOrder(fk.V("never")))
		}},
		{"AwaitReopened", func(ctx context.Context, k *fk.Cluster, _ *fk.Group) error { return k.FetchSessions().Reopened(ctx) }},
		{"Requests.AwaitCount", func(ctx context.Context, k *fk.Cluster, _ *fk.Group) error {
			return k.Requests(fk.OffsetCommit).Counted(ctx, 1e6)
		}},
	}
	for _, key := range []kmsg.Key{kmsg.OffsetCommit, kmsg.ConsumerGroupHeartbeat} {
		for _, w := range waits {
			b.Run(key.Name()+"/"+w.name, func(b *testing.B) {
				s := &scaling{B: b, n: 1000, best: map[string]time.Duration{}}
				for b.Loop() {
					s.requestsBeside("alone", key, func(ctx context.Context, _ *fk.Cluster, _ *fk.Group) error {
						<-ctx.Done()
						return ctx.Err()
					})
					s.requestsBeside("beside", key, w.wait)
				}
				b.ReportMetric(float64(s.best["n×beside"])/float64(s.best["n×alone"]), "ratio")
			})
		}
	}
}

func (s *scaling) requestsBeside(name string, key kmsg.Key, wait func(context.Context, *fk.Cluster, *fk.Group) error) {
	k, err := fk.New(fk.Topic("t", s.n))
	s.ok(err)
	defer k.Close()
	var all []int32
	for i := range int32(s.n) {
		s.ok(k.Topic("t").Produce(fk.V("v").On(i)))
		all = append(all, i)
	}
	s.ok(k.Topic("t").Produce(fk.V("the last lag").On(all[s.n-1])))
	dialRaw(s, k, "reader").Do(fetchFrom(0, 0, 0, "t", all...))
	k.FetchSessions().EvictAll()

	member := dialRaw(s, k, "a")
	member.Do(findGroup("g"))
	joined := member.Do(&kmsg.ConsumerGroupHeartbeatRequest{
		Version: 1, Group: "g", MemberID: "m", RebalanceTimeoutMillis: 60_000,
		SubscribedTopicNames: []string{"t"}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
	}).(*kmsg.ConsumerGroupHeartbeatResponse)
	k.Group("g").AwaitStable(s, 1)

	ctx, cancel := context.WithCancel(s.Context())
	ended := make(chan error)
	go func() { ended <- wait(ctx, k, k.Group("g")) }()
	s.each(name, func(i int) {
		if key == kmsg.ConsumerGroupHeartbeat {
			member.Do(&kmsg.ConsumerGroupHeartbeatRequest{Version: 1, Group: "g", MemberID: "m", MemberEpoch: joined.MemberEpoch, RebalanceTimeoutMillis: -1})
			return
		}
		member.Do(&kmsg.OffsetCommitRequest{Version: 9, Group: "g", MemberID: "m", Generation: joined.MemberEpoch, Topics: []kmsg.OffsetCommitRequestTopic{
			{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: int32(i), Offset: 1, LeaderEpoch: -1}}},
		}})
	})
	cancel()
	require.ErrorIs(s, <-ended, context.Canceled)
	if key == kmsg.OffsetCommit {
		k.Group("g").RequireLag(s, 1)
	}
}

// scaleCases runs a table of cases on one topic.
func scaleCases(s *scaling) {
	for name, expect := range map[string]func(...fk.Record) fk.Expectation{"AtMostOnce": fk.AtMostOnce, "AtLeastOnce": fk.AtLeastOnce} {
		k := s.start(fk.Topic("t", 1))
		t := k.Topic("t")
		s.each(name+"+RequireNoMore", func(i int) {
			record := fk.KV(fmt.Sprint("k", i), fmt.Sprintf(`{"id":%d}`, i))
			s.ok(t.Produce(record))
			t.AwaitRecords(s, expect(record))
			t.RequireNoMore(s)
		})
		k.Close()
	}
}

// scaleGroupTopics gives each group a topic of its own.
func scaleGroupTopics(s *scaling, protocol fk.Protocol) {
	k := s.start()
	defer k.Close()
	s.once("n×(Create+Join+Delete)", func() {
		for i := range s.n {
			s.ok(k.Topic(fmt.Sprint(i)).Create(1))
			k.Join(fmt.Sprint(i), fk.Member{Topics: []string{fmt.Sprint(i)}, Protocol: protocol})
		}
		for i := range s.n {
			s.ok(k.Topic(fmt.Sprint(i)).Delete())
		}
	})
}

// scaleDays skips n days in which nothing expires.
func scaleDays(s *scaling) {
	const year = "31536000000"
	k := s.start(fk.Topic("t", 3, fk.With("retention.ms", year)), fk.Config("transactional.id.expiration.ms", "2000000000"))
	defer k.Close()
	s.ok(k.Topic("t").Produce(fk.V("v")))
	dialRaw(s, k, "producer").transaction("x")
	require.Zero(s, k.Join("g", fk.Member{Topics: []string{"t"}}).Commit("t", 0, 1))
	s.once("FastForward", func() { s.ok(k.FastForward(time.Duration(s.n) * 24 * time.Hour)) })
}
