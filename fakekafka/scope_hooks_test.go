package fakekafka_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// blockProduce makes a Before hook of owner block each Produce until the test ends.
func blockProduce(t *testing.T, owner *fk.Cluster) {
	owner.On(fk.Produce).Before(func(*fk.Call) { <-t.Context().Done() })
}

func withoutAcks(req *kmsg.ProduceRequest) *kmsg.ProduceRequest {
	req.Acks = 0
	return req
}

func TestCheckWaitsForAHookThatMayDelayItsWrites(t *testing.T) {
	t.Parallel()
	type scopes struct{ shared, outer, own, other *fk.Cluster }
	for name, play := range map[string]func(t *testing.T, s scopes, c *raw){
		"its own hook": func(t *testing.T, s scopes, c *raw) {
			blockProduce(t, s.own)
			c.Send(produceTo(t, s.own.Name("o"), 0))
		},
		"a hook of the cluster": func(t *testing.T, s scopes, c *raw) {
			blockProduce(t, s.shared)
			c.Send(produceTo(t, s.other.Name("o"), 0))
		},
		"a hook of the scope around it": func(t *testing.T, s scopes, c *raw) {
			blockProduce(t, s.outer)
			c.Send(produceTo(t, s.other.Name("o"), 0))
		},
		"a hook of a scope inside it": func(t *testing.T, s scopes, c *raw) {
			inner := s.own.Scope(t, fk.Topic("o", 1))
			blockProduce(t, inner)
			c.Send(produceTo(t, inner.Name("o"), 0))
		},
		"one request for both scopes": func(t *testing.T, s scopes, c *raw) {
			blockProduce(t, s.other)
			req := produceTo(t, s.other.Name("o"), 0)
			req.Topics = append(req.Topics, produceTo(t, s.own.Name("o"), 0).Topics...)
			c.Send(req)
		},
		"a write behind one without acks": func(t *testing.T, s scopes, c *raw) {
			blockProduce(t, s.other)
			c.Send(withoutAcks(produceTo(t, s.other.Name("o"), 0)))
			c.Send(produceTo(t, s.own.Name("o"), 0))
		},
		"a client that has written for it": func(t *testing.T, s scopes, c *raw) {
			c.Do(produceTo(t, s.own.Name("unchecked"), 0))
			blockProduce(t, s.other)
			c.Send(produceTo(t, s.other.Name("o"), 0))
			c.Send(produceTo(t, s.own.Name("o"), 0))
		},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, shared *fk.Cluster) {
				outer := shared.Scope(t)
				s := scopes{shared, outer, outer.Scope(t, fk.Topic("o", 1)), outer.Scope(t, fk.Topic("o", 1))}
				play(t, s, dialRaw(t, shared, "c"))
				synctest.Wait()
				for _, check := range []func(testing.TB){s.own.Topic("o").RequireNoMore, s.own.AwaitIdle} {
					require.Contains(t, failure(t, check), `has not processed all that client "c" has written`)
				}
			})
		})
	}
}

func TestCheckSkipsTheBacklogOfAnotherScopesClient(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, shared *fk.Cluster) {
		own, other := shared.Scope(t, fk.Topic("o", 1)), shared.Scope(t, fk.Topic("o", 1))
		other.On(fk.AnyAPI).Before(func(*fk.Call) { <-t.Context().Done() })
		producer, plain := dialRaw(t, shared, other.Name("producer")), dialRaw(t, shared, "plain")
		for range 2 {
			producer.Send(withoutAcks(produceTo(t, other.Name("o"), 0)))
			plain.Send(produceTo(t, other.Name("o"), 0))
		}
		synctest.Wait()
		require.Zero(t, timeOf(func() { own.Topic("o").RequireNoMore(t) }))
	})
}

// A check that has skipped a connection must wait for it again once the other scope's hook has returned.
func TestCheckSkipsAConnectionOnlyDuringTheHook(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, shared *fk.Cluster) {
		own, other := shared.Scope(t, fk.Topic("o", 1)), shared.Scope(t, fk.Topic("o", 1))
		sleep := func(d time.Duration) func(*fk.Call) { return func(*fk.Call) { time.Sleep(d) } }
		other.On(fk.Produce).Before(sleep(time.Second))
		own.On(fk.Produce).From("slow").Before(sleep(2 * time.Second))
		own.On(fk.Produce).From("c").Before(sleep(2 * time.Second))
		dialRaw(t, shared, "slow").Send(produceTo(t, own.Name("o"), 0))
		c := dialRaw(t, shared, "c")
		c.Send(produceTo(t, other.Name("o"), 0))
		c.Send(produceTo(t, own.Name("o"), 0))
		synctest.Wait()
		own.AwaitIdle(t)
		require.Len(t, own.Topic("o").Records(), 2)
	})
}

func TestHookOfAScriptedMemberBlocksOnlyItsScope(t *testing.T) {
	t.Parallel()
	for name, addHook := range blockingHooks {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, shared *fk.Cluster) {
				own, other := shared.Scope(t, fk.Topic("o", 1)), shared.Scope(t, fk.Topic("o", 1))
				member := fk.Member{Protocol: fk.Consumer, Topics: []string{"o"}}
				addHook(other.On(fk.AnyAPI).Times(1).Optional(), func(*fk.Call) { <-t.Context().Done() })
				other.Join("g", member)
				require.Contains(t, other.Timeline(), "scripted members are still reacting")

				own.On(fk.AnyAPI).Times(1).Before(func(*fk.Call) { time.Sleep(time.Second) })
				began := time.Now()
				own.Join("g", member)
				require.Equal(t, time.Second, time.Since(began), "a call waits for the hook of its own scope")
				own.Group("g").RequireOwner(t, "o", 0, "member-1")
				require.NotContains(t, own.Timeline(), "still reacting")
			})
		})
	}
}

// Isolate without clients affects all scopes, so its end must too.
func TestHealWakesTheScriptedMembersOfAllScopes(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.ManualClock(startTime))
	own, other := k.Scope(t), k.Scope(t, fk.Topic("o", 1))
	own.Broker(1).Isolate()
	m := other.Join("g", fk.Member{Protocol: fk.Consumer, Topics: []string{"o"}})
	require.Empty(t, m.Owned())
	own.Broker(1).Heal()
	require.NotEmpty(t, m.Owned())
}
