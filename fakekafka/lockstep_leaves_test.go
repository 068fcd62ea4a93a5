package fakekafka_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// stoppingPair returns two members of a stable group, which belong to a process that is stopping. exit
// lets that process return.
func stoppingPair(t *testing.T, k *fk.Cluster, protocol string) (first, second *manualMember, exit func()) {
	mayExit, stopped := make(chan struct{}), make(chan struct{})
	app := k.Go("a", func(context.Context, *fk.Process) error { <-mayExit; return nil })
	dial := func(id string) *manualMember {
		m := &manualMember{raw: dialBroker(t, k, id, app.Process().Bootstrap()), protocol: protocol, id: id}
		m.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})
		return m
	}
	pair := []*manualMember{dial("m1"), dial("m2")}
	if protocol == "classic" {
		k.Group("g").ExpectMembers(2)
		for _, m := range pair {
			m.Send(m.join(""))
			synctest.Wait()
		}
		for _, m := range pair {
			joined := m.Receive(m.join("")).(*kmsg.JoinGroupResponse)
			m.id, m.epoch = joined.MemberID, joined.Generation
			m.Do(&kmsg.SyncGroupRequest{Group: "g", MemberID: m.id, Generation: m.epoch})
		}
	}
	for range 8 { // enough for the rounds of any protocol
		for _, m := range pair {
			if m.epoch == 0 {
				m.sendHeartbeat(nil)
			}
			m.sendHeartbeat(append([]int32{}, m.assigned...))
		}
		time.Sleep(time.Second)
	}
	k.Group("g").AwaitStable(t, 2)
	go func() { defer close(stopped); app.Stop() }()
	synctest.Wait()
	return pair[0], pair[1], func() { close(mayExit); <-stopped }
}

func (m *manualMember) leave() kmsg.Request {
	if m.protocol == "classic" {
		return &kmsg.LeaveGroupRequest{Version: 5, Group: "g", Members: []kmsg.LeaveGroupRequestMember{{MemberID: m.id}}}
	}
	leaving := *m
	leaving.epoch = -1
	return leaving.heartbeat(nil)
}

// The responses of a group without the control are those of Kafka, as the recordings show.
func TestDeferredLeaveChangesNoResponse(t *testing.T) {
	t.Parallel()
	for _, protocol := range []string{"classic", "consumer", "share", "streams"} {
		t.Run(protocol, func(t *testing.T) {
			responses := func(together bool) (all []kmsg.Response) {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					g, remaining := k.Group("g"), 1
					if together {
						g.LeaveTogether()
						remaining = 2
					}
					first, _, exit := stoppingPair(t, k, protocol)
					defer exit()
					all = append(all, first.Do(first.leave()))
					require.Len(t, g.State().Members, remaining)
					commit := (&rawMember{group: "g", id: first.id, generation: first.epoch}).commit(0)
					commit.Version = 9
					all = append(all, first.Do(commit), first.Do(first.heartbeat(nil)), first.Do(first.leave()))
					require.Len(t, g.State().Members, 1)
				}, fk.Topic("o", 2), fk.Topic("orders", 1), fk.Seed(1))
				return all
			}
			require.Equal(t, responses(false), responses(true))
		})
	}
}

// kafka-go can join again while it closes. Only the leader's join starts a rebalance.
func TestFollowerThatJoinsAgainKeepsLeavesTogether(t *testing.T) {
	t.Parallel()
	for _, joinsFirst := range []bool{true, false} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			g := k.Group("g")
			g.LeaveTogether()
			leader, follower, exit := stoppingPair(t, k, "classic")
			defer exit()
			require.Equal(t, leader.id, g.State().Leader)
			requests := []func(){func() { follower.Do(follower.join(follower.id)) }, func() { leader.Do(leader.leave()) }}
			if !joinsFirst {
				slices.Reverse(requests)
			}
			for _, send := range requests {
				send()
			}
			require.Empty(t, clientsOf(g, groups.EventLeft))
			follower.Do(follower.leave())
			require.Len(t, clientsOf(g, groups.EventLeft), 2)
		}, fk.Topic("o", 2))
	}
}

func TestDeferredLeaveTakesEffect(t *testing.T) {
	t.Parallel()
	for name, event := range map[string]func(k *fk.Cluster, second *manualMember){
		"with the last one": func(_ *fk.Cluster, second *manualMember) { second.Do(second.leave()) },
		"at a rebalance":    func(k *fk.Cluster, _ *manualMember) { k.Group("g").Rebalance() },
		"before its expiry": func(k *fk.Cluster, second *manualMember) {
			second.Close()
			k.FastForward(time.Minute)
		},
		"at another coordinator": func(k *fk.Cluster, second *manualMember) {
			k.Group("g").ReloadCoordinator()
			second.Do(second.leave())
		},
		"at the exit": nil,
	} {
		for _, protocol := range []string{"classic", "consumer"} {
			t.Run(name+"/"+protocol, func(t *testing.T) {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					g := k.Group("g")
					g.LeaveTogether()
					first, second, exit := stoppingPair(t, k, protocol)
					first.Do(first.leave())
					first.Close()
					require.Empty(t, clientsOf(g, groups.EventLeft))
					if event == nil {
						exit()
					} else {
						defer exit()
						event(k, second)
					}
					require.Contains(t, eventsOf(g, first.id), groups.EventLeft)
					require.NotContains(t, eventsOf(g, first.id), groups.EventExpired)
				}, fk.Topic("o", 2))
			})
		}
	}
}

func eventsOf(g *fk.Group, member string) (kinds []groups.EventKind) {
	for _, e := range g.History() {
		if e.Member == member {
			kinds = append(kinds, e.Kind)
		}
	}
	return kinds
}

// Java's sticky assignors iterate over a hash map of member IDs.
func TestLockstepGivesProcessMembersTheSameIDsInEveryRun(t *testing.T) {
	t.Parallel()
	memberID := func(groups ...string) (id string) {
		k := startRaw(t)
		app := startService(k)
		for _, group := range groups {
			k.Group(group).Lockstep()
			k.Group(group).ExpectMembers(1)
			m := &rawMember{raw: dialBroker(t, k, "worker", app.Process().Bootstrap()), group: group, software: "apache-kafka-java"}
			m.joinAndSync()
			id = m.id
		}
		return id
	}
	require.Equal(t, memberID("billing"), memberID("another", "billing"))
}

// A test can rely on the order of member IDs that its seed gives to clients outside processes.
func TestFixedMemberIDKeepsTheSeededIDsOfOtherClients(t *testing.T) {
	t.Parallel()
	nextID := func(inProcess bool) string {
		k := startRaw(t, fk.Seed(1))
		addr := k.Bootstrap()
		if inProcess {
			addr = startService(k).Process().Bootstrap()
		}
		k.Group("billing").Lockstep()
		k.Group("billing").ExpectMembers(1)
		(&rawMember{raw: dialBroker(t, k, "worker", addr), group: "billing", software: "apache-kafka-java"}).joinAndSync()
		k.ReleaseAll()
		other := &rawMember{raw: dialRaw(t, k, "other"), group: "billing"}
		return other.Do(other.join()).(*kmsg.JoinGroupResponse).MemberID
	}
	require.Equal(t, nextID(false), nextID(true))
}
