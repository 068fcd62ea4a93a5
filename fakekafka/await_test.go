package fakekafka_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// This file checks the rules of waits on every row of waitRows.

const defaultLimit = 10 * time.Second

// waitCall is one form of one wait.
type waitCall struct {
	*waitFixture
	waitRow
	waitForms
	withContext bool
	search      *fakeSearch // nil outside a search
}

// run calls the wait with the default limit, and returns its error and the time that it took.
func (c waitCall) run() (took time.Duration, err error) {
	began := time.Now()
	if c.withContext {
		ctx, cancel := context.WithTimeout(context.Background(), defaultLimit)
		defer cancel()
		err = c.waitForms.context(ctx)
	} else if text := faketb.FatalMessage(c.t, c.waitForms.await); text != "" {
		err = errors.New(text)
	}
	return time.Since(began).Truncate(time.Microsecond), err // Fetching sleeps for a nanosecond
}

// pass meets the wait's condition, and requires that it passes at once.
func (c waitCall) pass() {
	c.t.Helper()
	c.meet()
	took, err := c.run()
	require.NoError(c.t, err)
	require.Zero(c.t, took)
}

// forEachWait runs a test on both forms of every wait.
func forEachWait(t *testing.T, inSearch bool, test func(t *testing.T, c waitCall)) {
	t.Parallel()
	for _, row := range waitRows {
		for _, name := range slices.DeleteFunc([]string{row.await, row.context}, func(name string) bool { return name == "" }) {
			t.Run(name, func(t *testing.T) {
				c := waitCall{waitRow: row, withContext: name == row.context}
				var opts []fk.Option
				if inSearch {
					c.search = &fakeSearch{}
					opts = c.search.options()
				}
				withWaitFixture(t, cmp.Or(row.protocol, "consumer"), opts, func(fx *waitFixture) {
					c.waitFixture, c.waitForms = fx, row.setUp(fx)
					test(fx.t, c)
				})
			})
		}
	}
}

func TestWaitIsWokenByItsCondition(t *testing.T) {
	forEachWait(t, false, func(t *testing.T, c waitCall) {
		var wg sync.WaitGroup
		defer wg.Wait()
		wg.Go(func() { time.Sleep(time.Second); c.meet() })
		took, err := c.run()
		require.NoError(t, err)
		require.Equal(t, time.Second, took)
	})
}

func TestWaitFailsAtItsLimit(t *testing.T) {
	forEachWait(t, false, func(t *testing.T, c waitCall) {
		took, err := c.run()
		require.Equal(t, defaultLimit, took)
		require.Error(t, err)
		require.True(t, strings.HasPrefix(err.Error(), c.first), err)
		require.Equal(t, 1, strings.Count(err.Error(), "its time was virtual"), err)
		if c.withContext {
			require.ErrorIs(t, err, context.DeadlineExceeded)
			require.ErrorIs(t, checkNow(c.waitForms.context), context.Canceled)
		}
	})
}

func TestMetConditionWinsOverAnEndedContext(t *testing.T) {
	forEachWait(t, false, func(t *testing.T, c waitCall) {
		if c.withContext {
			c.meet()
			synctest.Wait()
			require.NoError(t, checkNow(c.waitForms.context))
		}
	})
}

// placeTB records the function that package testing would name as the place of a failure.
type placeTB struct {
	*faketb.TB
	helpers map[string]bool
	place   string
}

func callers() (functions []string) {
	pcs := make([]uintptr, 50)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs)])
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		functions = append(functions, f.Function)
	}
	return functions
}

func (tb *placeTB) Helper() { tb.helpers[callers()[0]] = true }

func (tb *placeTB) Fatal(args ...any) {
	tb.place = slices.DeleteFunc(callers(), func(f string) bool { return tb.helpers[f] })[0]
	tb.TB.Fatal(args...)
}

func TestFailedWaitPointsToItsCaller(t *testing.T) {
	forEachWait(t, false, func(t *testing.T, c waitCall) {
		if !c.withContext {
			tb := &placeTB{TB: faketb.New(t), helpers: map[string]bool{}}
			require.True(t, tb.Stops(func() { c.waitForms.await(tb) }))
			require.Contains(t, tb.place, "fakekafka_test.")
		}
	})
}

func TestWaitReadsTheSocketsFirst(t *testing.T) {
	forEachWait(t, false, func(t *testing.T, c waitCall) {
		c.meet()
		_, err := dialRaw(t, c.k, "slow").Write(rawclient.Encode("slow", metadataRequest(), 1)[:10])
		require.NoError(t, err)
		if _, err = c.run(); c.has(drains) {
			require.ErrorContains(t, err, "has not processed all that client")
		} else {
			require.NoError(t, err)
		}
	})
}

func TestDefaultLimitGrowsDuringARebalance(t *testing.T) {
	forEachWait(t, false, func(t *testing.T, c waitCall) {
		// The group waits for the heartbeat with which x would learn of y.
		joinManualMember(t, c.k, c.waitFixture.protocol, "x")
		time.Sleep(2 * time.Second) // the interval between two assignments
		joinManualMember(t, c.k, c.waitFixture.protocol, "y")
		took, err := c.run()
		require.Error(t, err)
		require.Equal(t, c.has(extends) && !c.withContext, took > defaultLimit, took)
		require.LessOrEqual(t, took, time.Minute)
	})
}

func TestPassedWaitOrdersJoins(t *testing.T) {
	forEachWait(t, false, func(t *testing.T, c waitCall) {
		if c.waitRow.protocol == "share" {
			return // no race is reported for a share group
		}
		c.meet()
		c.join()
		_, err := c.run()
		require.NoError(t, err)
		joinManualMember(t, c.k, "consumer", "b")
		text := timeoutMessage(t, stableWith(c.g, 9))
		require.Equal(t, !c.has(orders), strings.Contains(text, "with no wait for the group"), text)
	})
}

// A test that is in a wait is not told that a join may block it.
func TestLockstepSeesARunningWait(t *testing.T) {
	forEachWait(t, false, func(t *testing.T, c waitCall) {
		c.k.Group("other").Lockstep()
		m := &manualMember{raw: dialRaw(t, c.k, "m"), protocol: "consumer", id: "m"}
		m.Do(findGroup("other"))
		join := m.heartbeat(nil).(*kmsg.ConsumerGroupHeartbeatRequest)
		join.Group = "other"
		m.Do(join)
		_, err := c.run()
		require.Error(t, err)
		require.NotContains(t, strings.Join(c.owner.Logs(), "\n"), "lockstep keeps m out")
	})
}

func TestWaitReportsItsEndToASearch(t *testing.T) {
	forEachWait(t, true, func(t *testing.T, c waitCall) {
		_, err := c.run()
		require.Error(t, err)
		require.Equal(t, "expired", c.search.lastWait())
		c.pass()
		require.Equal(t, "passed", c.search.lastWait())
	})
}

func TestWaitOutlastsTheMembersOfASearch(t *testing.T) {
	forEachWait(t, true, func(t *testing.T, c waitCall) {
		c.meet()
		c.search.disturbing.Store(true)
		over := time.AfterFunc(time.Second, func() {
			c.search.disturbing.Store(false)
			c.k.Topic("any").Create(1) // makes the waits check again
		})
		defer over.Stop()
		took, err := c.run()
		require.NoError(t, err)
		require.Equal(t, c.has(outlasts) || !c.withContext, took == time.Second, took)
	})
}

func TestWaitEndsWhenTheClusterCloses(t *testing.T) {
	forEachWait(t, false, func(t *testing.T, c waitCall) {
		time.AfterFunc(time.Second, c.k.Close)
		took, err := c.run()
		require.Less(t, took, defaultLimit)
		if c.waitRow.await == "App.AwaitExit" {
			require.NoError(t, err, "Close crashes the process")
		} else {
			require.ErrorContains(t, err, "closed")
		}
	})
}

// In a bubble, a client can cancel a fetch at the very instant at which it sent it.
func TestCanceledFetchIsNotFetching(t *testing.T) {
	t.Parallel()
	for range 20 { // the wait may also look only after the cancellation
		withWaitFixture(t, "consumer", nil, func(fx *waitFixture) {
			fx.join()
			fetcher := dialRaw(fx.t, fx.k, "a")
			time.AfterFunc(time.Second, func() {
				fetcher.Send(fetchFrom(time.Minute, 0, -1, "o", 0))
				fx.k.Requests(fk.Fetch).AwaitCount(fx.t, 1)
				fetcher.Close()
			})
			ctx, cancel := context.WithTimeout(fx.t.Context(), 2*time.Second)
			defer cancel()
			require.ErrorContains(fx.t, fx.g.Fetching(ctx), "a is not fetching o 0")
		})
	}
}

func panicAfter(d time.Duration) func(context.Context, *fk.Process) error {
	return func(ctx context.Context, _ *fk.Process) error {
		select {
		case <-time.After(d):
			panic("nil map")
		case <-ctx.Done():
			return nil
		}
	}
}

func TestPanicEndsTheAwaitCallsOfItsTest(t *testing.T) {
	for _, inSearch := range []bool{false, true} {
		t.Run(fmt.Sprint("search=", inSearch), func(t *testing.T) {
			forEachWait(t, inSearch, func(t *testing.T, c waitCall) {
				c.k.Go("worker", func(ctx context.Context, p *fk.Process) error {
					return panicAfter(time.Duration(p.Incarnation()-1)*time.Hour+time.Second)(ctx, p)
				})
				for _, want := range []time.Duration{time.Second, 0} { // a running wait, and a later one
					took, err := c.run()
					require.Error(t, err)
					if c.withContext {
						require.Equal(t, defaultLimit, took)
						continue
					}
					require.Equal(t, want, took)
					require.Equal(t, `    process "worker" has failed once, which fails the test and ends its Await calls: panic: nil map`, secondLine(err.Error()))
				}
				require.Contains(t, c.owner.Errors(), "nil map")
			})
		})
	}
}

// A check that holds must not add a second failure, which would blame the broker for an unread request.
func TestChecksReadWrittenRequestsAfterAPanic(t *testing.T) {
	t.Parallel()
	for name, check := range map[string]func(testing.TB, *fk.Cluster){
		"RequireRecords": func(tb testing.TB, k *fk.Cluster) { k.Topic("o").RequireRecords(tb, fk.InOrder(fk.V("x"))) },
		"AtMostOnce":     func(tb testing.TB, k *fk.Cluster) { k.Topic("o").AwaitRecords(tb, fk.AtMostOnce(fk.V("x"))) },
		"AwaitLag":       func(tb testing.TB, k *fk.Cluster) { k.Group("g").AwaitLag(tb, 1) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				owner := faketb.New(t)
				k := fk.Start(owner, fk.InMemoryNetwork(), fk.Topic("o", 1))
				k.Topic("o").Produce(fk.V("x"))
				k.Join("g", fk.Member{Protocol: fk.Consumer, Topics: []string{"o"}})
				k.Go("worker", panicAfter(0))

				c, frame := dialRaw(t, k, "slow"), rawclient.Encode("slow", metadataRequest(), 2)
				c.Do(metadataRequest())
				_, err := c.Write(frame[:10])
				require.NoError(t, err)
				time.AfterFunc(time.Millisecond, func() { _, _ = c.Write(frame[10:]) })
				synctest.Wait()
				require.Contains(t, owner.TakeErrors(), "nil map")

				began := time.Now()
				check(t, k)
				require.Equal(t, time.Millisecond, time.Since(began))
			})
		})
	}
}

func TestPanicThatEndsNoWait(t *testing.T) {
	t.Parallel()
	for name, panicking := range map[string]func(t *testing.T, shared *fk.Cluster) (waiting *fk.Cluster){
		"in another scope": func(t *testing.T, shared *fk.Cluster) *fk.Cluster {
			shared.Scope(faketb.New(t)).Go("worker", panicAfter(time.Second))
			return shared.Scope(t)
		},
		"without a test": func(t *testing.T, shared *fk.Cluster) *fk.Cluster {
			shared.Go("worker", panicAfter(time.Second))
			return shared
		},
		"after a crash": func(t *testing.T, shared *fk.Cluster) *fk.Cluster {
			k := shared.Scope(t)
			k.Go("worker", func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); panic("closed") }).Crash()
			return k
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				shared, err := fk.New(fk.InMemoryNetwork())
				require.NoError(t, err)
				t.Cleanup(shared.Close)
				k := panicking(t, shared)
				time.AfterFunc(2*time.Second, func() { k.Topic("late").Create(1) })
				k.Topic("late").AwaitRecords(t, fk.AtMostOnce(fk.V("x")))
			})
		})
	}
}

// Two concurrent calls of synctest.Wait panic, so a context form must make none.
func TestFetchingBesideSynctestWait(t *testing.T) {
	t.Parallel()
	for range 50 {
		withWaitFixture(t, "consumer", nil, func(fx *waitFixture) {
			fx.join()
			result := make(chan error, 1)
			go func() { result <- fx.g.Fetching(fx.t.Context()) }()
			fx.a.Do(fetchFrom(0, 0, -1, "o", 0))
			runtime.Gosched()
			synctest.Wait()
			require.NoError(fx.t, <-result)
		})
	}
}

func TestFetchingNeedsNeitherTimeNorADurableBlock(t *testing.T) {
	t.Parallel()
	for name, block := range map[string]func(*sync.Mutex){
		"idle":  func(*sync.Mutex) {},
		"mutex": (*sync.Mutex).Lock,
		"spinning": func(gate *sync.Mutex) {
			for !gate.TryLock() {
				runtime.Gosched()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				m := joinManualMember(t, k, "consumer", "a")
				m.sendHeartbeat(m.assigned)
				m.Do(fetchFrom(0, 0, -1, "o", 0))
				var gate sync.Mutex
				gate.Lock()
				defer gate.Unlock()
				go block(&gate)
				began := time.Now()
				require.NoError(t, k.Group("g").Fetching(t.Context()))
				require.Zero(t, time.Since(began))
				if name == "spinning" {
					require.Contains(t, k.Timeline(), "goroutines of the bubble are still running")
				}
			}, fk.Topic("o", 1))
		})
	}
}
