package fakekafka_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/assignors"
	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// assign completes a rebalance of n members. The leader m takes these partitions of "orders", and
// gives the others nothing.
func (m *rawMember) assign(k *fk.Cluster, n int, partitions ...int32) {
	var owned []assignors.TopicPartition
	for _, p := range partitions {
		owned = append(owned, assignors.TopicPartition{Topic: "orders", Partition: p})
	}
	m.generation = k.Group(m.group).State().Epoch
	sync := m.sync()
	sync.GroupAssignment[0].MemberAssignment, _ = assignors.EncodeAssignment(assignors.Assignment{Partitions: owned}, 3)
	m.Do(sync)
	k.Group(m.group).AwaitStable(m.t, n)
}

func TestIdleMemberNamesItsCause(t *testing.T) {
	t.Parallel()
	const rangeAdvice = "the assignor gave it none; the range assignor needs a topic with as many partitions as there are members"
	both := []string{"a", "b"}
	for name, c := range map[string]struct {
		subscriptions [][]string
		want          string
	}{
		"too few partitions":    {[][]string{{"a"}, {"a"}}, "the group has 2 members and the subscription has 1 partition; add partitions or run fewer consumers"},
		"other subscriptions":   {[][]string{{"a"}, {"a"}, {"b"}}, "2 members read its topics and the subscription has 1 partition; add partitions or run fewer consumers"},
		"range on small topics": {[][]string{both, both}, rangeAdvice},
	} {
		t.Run(name, func(t *testing.T) {
			k := fk.Start(t, fk.Topic("a", 1), fk.Topic("b", 1))
			for i, topics := range c.subscriptions {
				k.Join("billing", fk.Member{Topics: topics})
				k.Group("billing").AwaitStable(t, i+1)
			}
			requireIdleMember(t, k, c.want)
		})
	}
	for _, assignor := range []string{"range", "cooperative-sticky"} {
		for want, partitions := range map[string][]int32{
			"the assignment gives orders 1 to no member":                {0},
			"the assignor gave its topics' partitions to other members": {0, 1},
		} {
			t.Run(fmt.Sprint(assignor, partitions), func(t *testing.T) {
				k := fk.Start(t, fk.Topic("orders", 2))
				leader := &rawMember{raw: dialRaw(t, k, "leader"), group: "billing", software: "x", assignor: assignor}
				leader.joinAndSync()
				k.Join("billing", fk.Member{Topics: []string{"orders"}, Assignors: []string{assignor}})
				leader.Do(leader.join())
				leader.assign(k, 2, partitions...)
				requireIdleMember(t, k, want)
			})
		}
	}
}

func requireIdleMember(t *testing.T, k *fk.Cluster, reason string) {
	t.Helper()
	found := k.Diagnoses()
	require.Len(t, found, 1)
	require.Equal(t, fk.DiagnosisIdleMember, found[0].Kind)
	require.Contains(t, found[0].Message, "has no partitions: "+reason)
}

func TestUnassignedTopicThatHadAnOwnerIsNotBlamedOnTheStart(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	fillOrders(t, k)
	old := k.Join("billing", fk.Member{Topics: []string{"orders"}})
	k.Group("billing").AwaitStable(t, 1)
	old.Leave()
	emptyLeader{version: 2}.join(t, k)
	found := k.Diagnoses()
	require.Len(t, found, 1)
	require.Contains(t, found[0].Message, "the topic had an owner, but the latest assignment leaves it out")
}

// An eager client gives up its partitions before it rejoins, while the coordinator still stores them.
func TestFailedWaitShowsWhatClientsOwn(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("orders", 2))
	g := k.Group("billing")
	k.JoinAll("billing", fk.Member{ClientID: "a", Topics: []string{"orders"}}, fk.Member{ClientID: "b", Topics: []string{"orders"}})
	g.AwaitStable(t, 2)
	g.Member("b").Pause()
	g.Rebalance()
	require.Empty(t, g.Assignment()["a"])
	text := canceledMessage(t, g.Fetching)
	require.Regexp(t, `a: epoch 1, owns nothing`, text)
	require.Regexp(t, `b: epoch 1, owns orders 1`, text)
}

// A rebalance that interrupts another one discards the stored assignment. That revokes nothing.
func TestDiscardedAssignmentRevokesNothing(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("orders", 2))
	g := scriptedGroup{k.Group("billing"), t, k, strategies["cooperative"]}
	g.add("a", "orders")
	syncs := k.On(fk.SyncGroup).Hold()
	defer syncs.Release()
	g.join("b", "", "orders")
	syncs.Await(t)
	g.join("c", "", "orders")
	text := canceledMessage(t, g.Fetching)
	require.Contains(t, text, "PreparingRebalance")
	require.Contains(t, text, "owns orders 0 1")
	require.NotContains(t, text, "must revoke")
}
