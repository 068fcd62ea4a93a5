package fakekafka_test

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// These tests send the requests of librdkafka by hand. clienttests shows that it sends them.

// joinAs creates the group g with one member of a library, which owns orders-0.
func joinAs(t testing.TB, k *fk.Cluster, software string) *rawMember {
	m := &rawMember{raw: dialRaw(t, k, "app"), group: "g", software: software}
	m.joinAndSync()
	return m
}

// fetchAt fetches orders-0 from an offset, without waiting for records.
func (m *rawMember) fetchAt(offset int64) {
	req := fetchFrom(0, 0, -1, "orders", 0)
	req.Topics[0].Partitions[0].FetchOffset = offset
	require.Equal(m.t, map[int32]fk.ErrorCode{0: fk.NoError}, fetchedCodes(m.Do(req)))
}

// requireCommit sends a commit, and requires an error code for each of its partitions.
func (m *rawMember) requireCommit(req *kmsg.OffsetCommitRequest, want fk.ErrorCode) {
	for _, p := range m.Do(req).(*kmsg.OffsetCommitResponse).Topics[0].Partitions {
		require.Equal(m.t, want, fk.ErrorCode(p.ErrorCode))
	}
}

func (m *rawMember) commitAll(offsets ...int64) {
	for _, offset := range offsets {
		m.requireCommit(m.commit(offset), fk.NoError)
	}
}

// rejoinWith makes the only member of a group rejoin, and assigns it these partitions of orders.
func (m *rawMember) rejoinWith(partitions ...int32) {
	m.generation = m.Do(m.join()).(*kmsg.JoinGroupResponse).Generation
	var assignment assignors.Assignment
	for _, p := range partitions {
		assignment.Partitions = append(assignment.Partitions, assignors.TopicPartition{Topic: "orders", Partition: p})
	}
	sync := m.sync()
	sync.GroupAssignment[0].MemberAssignment, _ = assignors.EncodeAssignment(assignment, 3)
	require.Zero(m.t, m.Do(sync).(*kmsg.SyncGroupResponse).ErrorCode)
}

func produceOrders(k *fk.Cluster, n int) {
	for range n {
		k.Topic("orders").Produce(fk.V("order").On(0))
	}
}

func TestRepeatOfARejectedCommit(t *testing.T) {
	t.Parallel()
	const backwards = "backwards from offset 5"
	for name, c := range map[string]struct {
		software string
		code     fk.ErrorCode // of a commit of offset 2
		then     []int64      // the commits that succeed afterwards
		want     string
	}{
		"moved coordinator":       {"librdkafka", fk.NotCoordinator, []int64{5, 2, 5}, ""},
		"unavailable coordinator": {"librdkafka", fk.CoordinatorNotAvailable, []int64{5, 2, 5}, ""},
		"loading coordinator":     {"confluent-kafka-go", fk.CoordinatorLoadInProgress, []int64{5, 2, 5}, ""},
		"restored in steps":       {"librdkafka", fk.NotCoordinator, []int64{5, 2, 4, 6}, ""},
		"equal queued commits":    {"librdkafka", fk.NotCoordinator, []int64{2, 5, 2, 5, 2, 5}, ""},

		"not restored":    {"librdkafka", fk.NotCoordinator, []int64{5, 2}, "no later commit has restored the offset"},
		"partly restored": {"librdkafka", fk.NotCoordinator, []int64{5, 2, 4}, backwards},
		"other offset":    {"librdkafka", fk.NotCoordinator, []int64{5, 3, 5}, backwards},
		"restored once":   {"librdkafka", fk.NotCoordinator, []int64{5, 2, 5, 2}, backwards},
		"other error":     {"librdkafka", fk.RebalanceInProgress, []int64{5, 2, 5}, backwards},
		"no error":        {"librdkafka", fk.NoError, []int64{5, 2, 5}, backwards},
		"Java":            {"apache-kafka-java", fk.NotCoordinator, []int64{5, 2, 5}, backwards},
		"franz-go":        {"kgo", fk.NotCoordinator, []int64{5, 2, 5}, backwards},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				produceOrders(k, 6)
				g, m := k.Group("g"), joinAs(t, k, c.software)
				m.fetchAt(0)
				if c.code != fk.NoError {
					k.On(fk.OffsetCommit).Times(1).Fail(c.code)
				}
				m.requireCommit(m.commit(2), c.code)
				m.commitAll(c.then...)
				if c.want == "" {
					g.RequireSafeCommits(t)
					return
				}
				require.Len(t, g.UnsafeCommits(), 1)
				require.Contains(t, failure(t, g.RequireSafeCommits), c.want)
			}, fk.Topic("orders", 1))
		})
	}
}

func TestRepeatOfARejectedCommitNeedsAllOfItsOffsets(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		second int64 // the offset of orders-1 in the late commit
		unsafe int
	}{"identical": {1, 0}, "one is newer": {2, 1}} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				produceOrders(k, 5)
				k.Topic("orders").Produce(fk.V("a").On(1), fk.V("b").On(1))
				g := k.Group("g")
				g.MoveCoordinator(1)
				m := joinAs(t, k, "librdkafka")
				m.rejoinWith(0, 1)
				other := &rawMember{raw: dialBroker(t, k, "app", k.Broker(2).Addr()), software: "librdkafka"}
				other.identify()
				m.Do(fetchFrom(0, 0, -1, "orders", 0, 1))
				other.Do(fetchFrom(0, 0, -1, "orders", 0, 1))
				both := func(first, second int64) *kmsg.OffsetCommitRequest {
					req, p := m.commit(first), kmsg.NewOffsetCommitRequestTopicPartition()
					p.Partition, p.Offset = 1, second
					req.Topics[0].Partitions = append(req.Topics[0].Partitions, p)
					return req
				}

				other.requireCommit(both(2, 1), fk.NotCoordinator)
				m.requireCommit(both(5, 2), fk.NoError)
				m.requireCommit(both(2, c.second), fk.NoError)
				m.requireCommit(both(5, 2), fk.NoError)
				require.Len(t, g.UnsafeCommits(), c.unsafe)
			}, fk.Topic("orders", 2, fk.Replicas(1)), fk.Brokers(2))
		})
	}
}

// regainAhead is regain, followed by a fetch that continues from offset 4.
func regainAhead(t *testing.T, k *fk.Cluster, software string, requests int) *rawMember {
	m := regain(t, k, software, requests)
	m.fetchAt(4)
	return m
}

// regain returns a member that has lost orders-0, has fetched it up to offset 4 with this many
// requests, and owns it again. The group has committed offset 1.
func regain(t *testing.T, k *fk.Cluster, software string, requests int) *rawMember {
	produceOrders(k, 4)
	k.Group("g").SetCommitted("orders", map[int32]int64{0: 1})
	m := joinAs(t, k, software)
	m.rejoinWith()
	for i := range requests {
		m.fetchAt(int64(min(i, 1) * 4))
	}
	m.rejoinWith(0)
	return m
}

func TestLeftoverFetchIsNoSkip(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g, m := k.Group("g"), regainAhead(t, k, "librdkafka", 2)
		m.fetchAt(4)
		checked := make(chan string)
		go func() { checked <- faketb.Run(t, g.RequireNothingSkipped) }()
		synctest.Wait()

		// The response has no records, so only the new position can end the doubt.
		k.On(fk.Fetch).Times(1).LoseReply()
		m.requireDisconnect(fetchFrom(0, 0, -1, "orders", 0))
		require.Empty(t, <-checked)
		require.Empty(t, g.Skipped())
		require.NotContains(t, g.Timeline(), "skipped")
	}, fk.Topic("orders", 1))
}

// The assertion runs in a loop, so the fetch arrives at a different point of it in each round.
func TestLeftoverFetchDuringRequireNothingSkipped(t *testing.T) {
	t.Parallel()
	for range 20 {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			g, m := k.Group("g"), regain(t, k, "librdkafka", 2)
			var hasPosition atomic.Bool
			checked := make(chan string)
			go func() {
				checked <- faketb.Run(t, func(tb testing.TB) {
					for !hasPosition.Load() {
						g.RequireNothingSkipped(tb)
					}
				})
			}()
			runtime.Gosched()
			m.fetchAt(4)
			synctest.Wait()
			hasPosition.Store(true)
			m.fetchAt(1)
			require.Empty(t, <-checked)
		}, fk.Topic("orders", 1))
	}
}

func TestSkipAfterALeftoverFetch(t *testing.T) {
	t.Parallel()
	const all = "never sent offsets 1-3"
	for name, c := range map[string]struct {
		software string
		requests int
		then     func(*fk.Cluster, *rawMember)
		want     string
	}{
		"stays at that position": {"librdkafka", 2, func(_ *fk.Cluster, m *rawMember) { m.fetchAt(4) },
			"offsets 1-3 of orders-0 may be skipped; cannot check"},
		"commits from that position": {"librdkafka", 2, func(k *fk.Cluster, m *rawMember) {
			produceOrders(k, 1)
			m.fetchAt(4)
			m.commitAll(5)
			m.fetchAt(5)
		}, all},
		"starts after the commit": {"librdkafka", 2, func(_ *fk.Cluster, m *rawMember) { m.fetchAt(2) }, "never sent offset 1,"},
		"starts further ahead": {"librdkafka", 2, func(k *fk.Cluster, m *rawMember) {
			produceOrders(k, 1)
			m.fetchAt(5)
		}, "never sent offsets 1-4"},
		"one late request": {"librdkafka", 1, func(*fk.Cluster, *rawMember) {}, all},
		"Java":             {"apache-kafka-java", 2, func(*fk.Cluster, *rawMember) {}, all},
		"franz-go":         {"kgo", 2, func(*fk.Cluster, *rawMember) {}, all},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				c.then(k, regainAhead(t, k, c.software, c.requests))
				require.Contains(t, failure(t, k.Group("g").RequireNothingSkipped), c.want)
			}, fk.Topic("orders", 1))
		})
	}
}

func TestDescribedClientIDOfAProcessIsTheIDThatItSent(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		p := k.Go("worker", func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil }).Process()
		g, m := k.Group("g"), &rawMember{raw: dialBroker(t, k, "billing-1", p.Addrs()[0]), group: "g", software: "kgo"}
		m.joinAndSync()
		// A request of another client in the member's name does not change the description.
		dialBroker(t, k, "committer", p.Addrs()[0]).Do(m.commit(0))
		described := m.Do(&kmsg.DescribeGroupsRequest{Version: 4, Groups: []string{"g"}}).(*kmsg.DescribeGroupsResponse)
		require.Equal(t, "billing-1", described.Groups[0].Members[0].ClientID)

		named, err := g.Member("worker").State()
		require.NoError(t, err)
		for _, s := range []fk.MemberState{named, g.State().Members[0]} {
			require.Equal(t, "worker", s.ClientID)
			require.Equal(t, "billing-1", s.DescribedClientID)
		}
		_, err = g.Member("billing-1").State()
		require.Error(t, err)
		require.NotContains(t, err.Error(), "has taken the place")
	}, fk.Topic("orders", 1))
}

func TestDescribedClientIDOfAProcessDuringItsFirstJoin(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		p := k.Go("worker", func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil }).Process()
		m := &rawMember{raw: dialBroker(t, k, "billing-1", p.Addrs()[0]), group: "g", software: "kgo", instance: kmsg.StringPtr("one")}
		var joining sync.WaitGroup
		defer joining.Wait()
		joining.Go(m.joinAndSync)
		synctest.Wait()
		s := k.Group("g").State()
		require.Zero(t, s.Epoch)
		require.Equal(t, "billing-1", s.Members[0].DescribedClientID)
	}, fk.Topic("orders", 1))
}
