package fakekafka_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// These tests run in a bubble, where sleeping costs nothing and waits can be measured exactly.

const heartbeatInterval = 5 * time.Second // Kafka's default for the protocols in which the broker sets it

func inEveryProtocol(t *testing.T, test func(*testing.T, *fk.Cluster, *manualMember), opts ...fk.Option) {
	t.Parallel()
	variants := map[string][]fk.Option{"default": nil, "ManualClock": {fk.ManualClock(startTime)}, "KafkaTimings": {fk.KafkaTimings()}}
	for _, protocol := range []string{"classic", "consumer", "share", "streams"} {
		for name, variant := range variants {
			t.Run(protocol+"/"+name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					all := append([]fk.Option{fk.Topic("o", 1), fk.InMemoryNetwork()}, variant...)
					if protocol != "classic" {
						all = append(all, fk.Config("group."+protocol+".heartbeat.interval.ms", "5000"))
					}
					k := fk.Start(t, append(all, opts...)...)
					m := joinManualMember(t, k, protocol, "m")
					for range 3 {
						time.Sleep(heartbeatInterval)
						m.sendHeartbeat(nil)
					}
					test(t, k, m)
				})
			})
		}
	}
}

// fastForward returns how long FastForward took, and how many members it left.
func fastForward(k *fk.Cluster, d time.Duration) (took time.Duration, members int) {
	began := time.Now()
	k.FastForward(d)
	return time.Since(began), len(k.Group("g").State().Members)
}

func requireFastForward(t *testing.T, k *fk.Cluster, d, wantTook time.Duration, wantMembers int) {
	t.Helper()
	took, members := fastForward(k, d)
	require.Equal(t, wantMembers, members)
	require.Equal(t, wantTook, took)
}

func TestFastForwardDoesNotWaitForPunctualMembers(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		for range 3 {
			time.Sleep(heartbeatInterval)
			requireFastForward(t, k, time.Hour, 0, 1)
			m.sendHeartbeat(nil)
		}
	})
}

func TestFastForwardExpiresMembersThatStoppedHeartbeating(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		time.Sleep(2 * heartbeatInterval)
		requireFastForward(t, k, time.Second, 10*time.Second, 1) // the default WaitLimit
		requireFastForward(t, k, time.Minute, 0, 0)
	})
}

func TestFastForwardWaitsAtMostOneSessionTimeout(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		time.Sleep(2 * heartbeatInterval)
		took, members := fastForward(k, time.Minute)
		require.Zero(t, members)
		require.GreaterOrEqual(t, took, 35*time.Second)
		require.LessOrEqual(t, took, 45*time.Second)
	}, fk.WaitLimit(time.Hour))
}

func TestFastForwardKeepsMembersThatAreLate(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		time.Sleep(2 * heartbeatInterval)
		time.AfterFunc(3*time.Second, func() { m.Send(m.heartbeat(nil)) })
		requireFastForward(t, k, time.Hour, 3*time.Second, 1)
	})
}

func TestFastForwardKeepsMembersThatHeartbeatAgain(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		time.Sleep(2 * heartbeatInterval)
		requireFastForward(t, k, time.Second, 10*time.Second, 1)
		m.sendHeartbeat(nil)
		requireFastForward(t, k, time.Hour, 0, 1)
	})
}

func TestShortWaitLimitDoesNotExpireLateMembers(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		time.Sleep(8 * time.Second) // overdue for 250 ms
		requireFastForward(t, k, time.Hour, time.Millisecond, 1)
	}, fk.WaitLimit(time.Millisecond))
}

func TestHeartbeatsAreNotOverdueBehindAHold(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		hold := k.On(fk.ListGroups).Hold()
		m.Send(&kmsg.ListGroupsRequest{})
		time.Sleep(4 * heartbeatInterval)
		requireFastForward(t, k, time.Hour, 0, 1)
		hold.Release()
		requireFastForward(t, k, time.Hour, 0, 1)
	})
}

func TestFastForwardDoesNotWaitForAFirstHeartbeatOrAJoin(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k := fk.Start(t, fk.Topic("o", 1), fk.InMemoryNetwork())
		k.Join("scripted", fk.Member{Topics: []string{"o"}})
		m := joinManualMember(t, k, "classic", "m")
		time.Sleep(15 * time.Second) // a third of its session, the longest interval that Kafka recommends
		requireFastForward(t, k, time.Hour, 0, 1)

		barrier := k.Group("g").Hold(fk.JoinBarrier)
		m.Send(m.join(m.id))
		time.Sleep(40 * time.Second)
		requireFastForward(t, k, 10*time.Second, 0, 1)
		barrier.Release()
		require.Len(t, k.Group("scripted").State().Members, 1)
	})
}

// rebalancing runs a test of a member that a rebalance is waiting for. The member has just sent a
// heartbeat. Its session lasts 45 s and its rebalance timeout 60 s.
func rebalancing(t *testing.T, test func(*testing.T, *fk.Cluster, *manualMember)) {
	t.Parallel()
	for _, protocol := range []string{"classic", "consumer", "streams"} {
		for name, opts := range map[string][]fk.Option{"default": nil, "ManualClock": {fk.ManualClock(startTime)}} {
			t.Run(protocol+"/"+name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					k := fk.Start(t, append(opts, fk.Topic("o", 2), fk.InMemoryNetwork(),
						fk.Config("group.streams.initial.rebalance.delay.ms", "0"),
						fk.Config("group.streams.heartbeat.interval.ms", "5000"),
						fk.Config("group.consumer.heartbeat.interval.ms", "5000"))...)
					m := joinManualMember(t, k, protocol, "m")
					for range 3 {
						time.Sleep(heartbeatInterval)
						m.sendHeartbeat(nil)
					}
					time.Sleep(heartbeatInterval)
					if protocol == "classic" {
						k.Group("g").Rebalance()
					} else {
						keepHeartbeating(t, joinManualMember(t, k, protocol, "other"))
					}
					m.Do(m.heartbeat(nil))
					test(t, k, m)
				})
			})
		}
	}
}

// keepHeartbeating sends heartbeats until the test ends. They neither rejoin nor revoke.
func keepHeartbeating(t *testing.T, m *manualMember) {
	done := make(chan struct{})
	t.Cleanup(func() { <-done })
	go func() {
		defer close(done)
		for {
			select {
			case <-t.Context().Done():
				return
			case <-time.After(heartbeatInterval):
				m.Do(m.heartbeat(nil))
			}
		}
	}()
}

func isMember(k *fk.Cluster, m *manualMember) bool {
	_, err := k.Group("g").Member(m.id).State()
	return err == nil
}

func TestFastForwardEndsBeforeARebalanceTimer(t *testing.T) {
	rebalancing(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		keepHeartbeating(t, m)
		began := k.Now()
		took, _ := fastForward(k, 40*time.Second)
		require.Zero(t, took)
		require.Equal(t, 40*time.Second, k.Now().Sub(began))
		require.True(t, isMember(k, m))
	})
}

// The skip exceeds the session, and ends just before the rebalance timeout.
func TestFastForwardKeepsASlowMemberThatHeartbeats(t *testing.T) {
	rebalancing(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		keepHeartbeating(t, m)
		began := k.Now()
		require.NoError(t, k.FastForward(59*time.Second))
		require.Equal(t, 59*time.Second, k.Now().Sub(began))
		require.True(t, isMember(k, m))
	})
}

func TestFastForwardExpiresAnAwaitedMemberAfterItsLastHeartbeat(t *testing.T) {
	rebalancing(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		require.NoError(t, k.FastForward(46*time.Second))
		require.False(t, isMember(k, m))
	})
}

func TestFastForwardExpiresAMemberThatStopsDuringTheWait(t *testing.T) {
	rebalancing(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		time.AfterFunc(heartbeatInterval, func() { m.Send(m.heartbeat(nil)) })
		require.NoError(t, k.FastForward(time.Hour))
		require.False(t, isMember(k, m))
	})
}

// The member needs 2 s to rejoin, and the skips would leave it only 1 s.
func TestFastForwardLeavesTimeToRejoin(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k := fk.Start(t, fk.Topic("o", 1), fk.InMemoryNetwork())
		m := joinManualMember(t, k, "classic", "m")
		k.Group("g").Rebalance()
		time.AfterFunc(2*time.Second, func() { m.Send(m.join(m.id)) })
		k.FastForward(30 * time.Second)
		k.FastForward(29 * time.Second)
		time.Sleep(3 * time.Second)
		require.True(t, isMember(k, m))
	})
}
