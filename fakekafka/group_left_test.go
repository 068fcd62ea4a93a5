package fakekafka_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// leaveRequest returns the request with which the member leaves the group "g".
func (m *manualMember) leaveRequest() kmsg.Request {
	if m.protocol == "classic" {
		return &kmsg.LeaveGroupRequest{Version: 1, Group: "g", MemberID: m.id}
	}
	m.epoch = -1
	return m.heartbeat(nil)
}

// leavingWorld runs the process "worker", whose members the test adds.
type leavingWorld struct {
	t        *testing.T
	k        *fk.Cluster
	g        *fk.Group
	app      *fk.App
	protocol string
	onStop   chan *manualMember // these leave when the process is stopped
	members  int
}

func (w *leavingWorld) join() *manualMember {
	w.members++
	id := fmt.Sprint("m", w.members)
	m := &manualMember{raw: dialBroker(w.t, w.k, id, w.app.Process().Bootstrap()), protocol: w.protocol, id: id}
	m.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})
	if w.protocol != "classic" {
		m.sendHeartbeat(nil)
		return m
	}
	// The JoinGroup waits for the other members, which never rejoin.
	join := m.join("").(*kmsg.JoinGroupRequest)
	join.Version = 4
	m.id = m.Do(join).(*kmsg.JoinGroupResponse).MemberID
	join.MemberID = m.id
	dialBroker(w.t, w.k, id, w.app.Process().Bootstrap()).Send(join)
	synctest.Wait()
	return m
}

func (w *leavingWorld) run(ctx context.Context, p *fk.Process) error {
	<-ctx.Done()
	for p.Context().Err() == nil && len(w.onStop) > 0 {
		m := <-w.onStop
		m.Send(m.leaveRequest()) // it closes without waiting for the response
		m.Close()
	}
	return nil
}

func TestRequireLeft(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		opts []fk.Option
		play func(w *leavingWorld) // the test then stops the process
		want string
	}{
		"leaves":     {play: func(w *leavingWorld) { w.onStop <- w.join() }},
		"both leave": {play: func(w *leavingWorld) { w.onStop <- w.join(); w.onStop <- w.join() }},
		"both leave together": {play: func(w *leavingWorld) {
			w.g.LeaveTogether()
			w.onStop <- w.join()
			w.onStop <- w.join()
		}},
		"leaves after an eviction": {play: func(w *leavingWorld) {
			w.join()
			w.g.Member("worker").Evict()
			w.onStop <- w.join()
		}},
		"leaves after a crash": {play: func(w *leavingWorld) {
			w.join()
			w.join()
			w.app.Crash()
			w.app.Restart()
			w.onStop <- w.join()
		}},
		"leaves while the crashed member expires": {opts: []fk.Option{fk.KafkaTimings()}, play: func(w *leavingWorld) {
			w.join()
			w.app.Crash()
			w.app.Restart()
			m := w.join()
			m.Do(m.leaveRequest())
			time.Sleep(2 * time.Minute)
		}},

		"never joins": {play: func(*leavingWorld) {}, want: "got: no member has had that name; no client has joined the group"},
		"stays":       {play: func(w *leavingWorld) { w.join() }, want: "got: it still has 1 member: worker"},
		"one stays":   {play: func(w *leavingWorld) { w.join(); w.onStop <- w.join() }, want: "got: it still has 1 member: worker#1"},
		"expires": {play: func(w *leavingWorld) {
			w.join()
			time.Sleep(2 * time.Minute)
		}, want: "got: worker expired instead of leaving: "},
		"one expires": {play: func(w *leavingWorld) {
			w.join()
			m := w.join()
			m.Do(m.leaveRequest())
			time.Sleep(2 * time.Minute)
		}, want: "got: worker#1 expired instead of leaving: "},
		"is evicted": {play: func(w *leavingWorld) {
			w.onStop <- w.join()
			w.g.Member("worker").Evict()
		}, want: "got: worker was evicted instead of leaving: "},
		"left only the first time": {play: func(w *leavingWorld) {
			w.onStop <- w.join()
			w.app.Restart()
			w.join()
			time.Sleep(2 * time.Minute)
		}, want: "got: worker expired instead of leaving: "},
		"crashes": {play: func(w *leavingWorld) {
			w.onStop <- w.join()
			w.app.Crash()
			w.app.Process().Expire()
		}, want: "got: worker was evicted instead of leaving: "},
		"coordinator stops": {play: func(w *leavingWorld) {
			w.join()
			w.k.Broker(1).Stop()
		}, want: "got: cannot check, because the group's coordinator is not running"},
	} {
		for _, protocol := range []string{"classic", "consumer", "share", "streams"} {
			t.Run(name+"/"+protocol, func(t *testing.T) {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					w := &leavingWorld{t: t, k: k, g: k.Group("g"), protocol: protocol, onStop: make(chan *manualMember, 2)}
					w.app = k.Go("worker", w.run)
					c.play(w)
					w.app.Stop()
					text := faketb.FatalMessage(t, func(tb testing.TB) { w.g.RequireLeft(tb, "worker") })
					if c.want == "" {
						require.Empty(t, text)
					} else {
						require.Contains(t, text, "group g: wanted worker to have left; "+c.want)
					}
					require.NotRegexp(t, "static|Kafka Streams", text)
				}, append(c.opts, fk.Topic("o", 2))...)
			})
		}
	}
}

func TestRequireLeftAcceptsEachKindOfName(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, shared *fk.Cluster) {
		k := shared.Scope(t, fk.Topic("o", 2))
		g := k.Group("g")
		a := k.Join("g", fk.Member{ClientID: "a", Topics: []string{"o"}})
		k.Join("g", fk.Member{ClientID: "b", Topics: []string{"o"}})
		g.AwaitStable(t, 2)
		id := a.ID()
		a.Leave()
		g.RequireLeft(t, "a")
		g.RequireLeft(t, id)
		for name, want := range map[string]string{
			"b": "it still has 1 member: b",
			"c": "no member has had that name; these have joined: a, b",
			"":  "a member without a name",
		} {
			require.Contains(t, failure(t, func(tb testing.TB) { g.RequireLeft(tb, name) }), want)
		}
	})
}

func TestRequireLeftAfterAFence(t *testing.T) {
	t.Parallel()
	for _, protocol := range []fk.Protocol{fk.Classic, fk.Consumer} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			g := k.Group("g")
			a := k.Join("g", fk.Member{ClientID: "a", Protocol: protocol, Topics: []string{"o"}})
			g.AwaitStable(t, 1)
			g.Member("a").Fence()
			g.AwaitStable(t, 1)
			a.Leave()
			g.RequireLeft(t, "a")
		}, fk.Topic("o", 1))
	}
}

func TestRequireLeftExplainsMembersThatStayByDesign(t *testing.T) {
	t.Parallel()
	const static = `it is a static member, with group.instance.id "pod-1"`
	for _, protocol := range []fk.Protocol{fk.Classic, fk.Consumer} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			g := k.Group("g")
			requireFailure := func(name, want string) {
				t.Helper()
				text := failure(t, func(tb testing.TB) { g.RequireLeft(tb, name) })
				require.Contains(t, text, want)
				require.Contains(t, text, static)
			}
			member := fk.Member{ClientID: "old", InstanceID: "pod-1", Protocol: protocol, Topics: []string{"o"}}
			// Clients of the classic protocol send nothing when a static member closes.
			closeClient := func(m *fk.ScriptedMember) {
				if g.AwaitStable(t, 1); protocol == fk.Classic {
					m.FallSilent()
				} else {
					m.LeaveForAWhile()
				}
			}
			closeClient(k.Join("g", member))
			requireFailure("old", "it still has 1 member")

			member.ClientID = "new"
			m := k.Join("g", member)
			requireFailure("old", "was replaced instead of leaving")
			closeClient(m)
			k.FastForward(time.Minute)
			requireFailure("pod-1", "expired instead of leaving")
		}, fk.Topic("o", 1))
	}
	k := startRaw(t)
	(&rawMember{raw: dialRaw(t, k, "app"), group: "g", software: "apache-kafka-java", assignor: "stream"}).joinAndSync()
	require.Contains(t, failure(t, func(tb testing.TB) { k.Group("g").RequireLeft(tb, "app") }), "Kafka Streams stays in a classic group")
}

// The history of a long run has lost the join, and may have lost the expiry of another member.
func TestRequireLeftNeedsTheJoin(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		m := k.Join("g", fk.Member{ClientID: "a", Protocol: fk.Consumer, Topics: []string{"o"}})
		for k.Events(0, 1).First == 0 {
			k.Group("g").Rebalance()
		}
		m.Leave()
		require.Contains(t, failure(t, func(tb testing.TB) { k.Group("g").RequireLeft(tb, "a") }), "cannot check")
	}, fk.Topic("o", 1), fk.MaxMemory(1<<20))
}
