package fakekafka_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// The tests in advice*_test.go follow the remedies that messages give, to show that they work.

// adviceCases maps words of the advice to a user's test. Text after " # " tells cases apart.
type adviceCases map[string]func(x *adviceRun)

// adviceRun is one run of a user's test. Checks that the broken run may fail use assert.
type adviceRun struct {
	*faketb.TB
	fixed bool // the test follows the advice
	k     *fk.Cluster
	g     *fk.Group
}

// check runs each test twice. The broken run must show the advice. The fixed run must pass without
// the advice and without any diagnosis.
func (cases adviceCases) check(t *testing.T) {
	t.Parallel()
	for name, test := range cases {
		advice, _, _ := strings.Cut(name, " # ")
		t.Run(name, func(t *testing.T) {
			problems, log := runUserTest(t, test, false)
			require.Contains(t, problems+log, advice)
			problems, log = runUserTest(t, test, true)
			require.Empty(t, problems)
			require.NotContains(t, log, advice)
		})
	}
}

// runUserTest returns the diagnoses and errors of a test in virtual time, and its log.
func runUserTest(t *testing.T, test func(*adviceRun), fixed bool) (problems, log string) {
	synctest.Test(t, func(t *testing.T) {
		x := &adviceRun{TB: faketb.New(t), fixed: fixed}
		x.Stops(func() { test(x) })
		synctest.Wait()
		if x.k != nil {
			for _, d := range x.k.Diagnoses() {
				problems += d.Message + "\n"
			}
		}
		problems += x.End()
		log = strings.Join(x.Logs(), "\n")
	})
	return problems, log
}

// ifFixed returns the value for the fixed run or for the broken one.
func ifFixed[T any](x *adviceRun, fixed, broken T) T {
	if x.fixed {
		return fixed
	}
	return broken
}

// start starts a cluster with the topic orders, and returns that topic.
func (x *adviceRun) start(opts ...fk.Option) *fk.TopicHandle {
	x.k = nil // Start may end the test
	x.k = fk.Start(x, append(opts, fk.InMemoryNetwork(), fk.Topic("orders", 1), fk.WaitLimit(time.Second))...)
	x.g = x.k.Group("g")
	return x.k.Topic("orders")
}

// added returns an option that only the fixed run has.
func (x *adviceRun) added(o fk.Option) fk.Option { return ifFixed(x, o, fk.Seed(1)) }

// join adds a member that reads orders to the group g.
func (x *adviceRun) join(m fk.Member) *fk.ScriptedMember {
	m.Topics = []string{"orders"}
	return x.k.Join("g", m)
}

func (x *adviceRun) dial() *raw { return dialRaw(x, x.k, "app") }

func TestAdviceOnRecords(t *testing.T) {
	expects := func(written, broken, fixed fk.Record) func(*adviceRun) {
		return func(x *adviceRun) {
			orders := x.start()
			orders.Produce(written)
			orders.RequireRecords(x, fk.InOrder(ifFixed(x, fixed, broken)))
		}
	}
	acrossPartitions := func(fixed func(...fk.Record) fk.Expectation) func(*adviceRun) {
		return func(x *adviceRun) {
			orders, a, b := x.start(), fk.KV("a", "1"), fk.KV("b", "2")
			orders.AddPartitions(1)
			orders.Produce(a.On(1), b.On(0))
			orders.RequireRecords(x, ifFixed(x, fixed, fk.InOrder)(a, b))
		}
	}
	v := fk.V("v")
	adviceCases{
		"AnyKey() accepts any key":               expects(v.WithKey("k"), v, v.AnyKey()),
		"HasHeader allows other headers":         expects(v.With("a", "1").With("b", "2"), v.With("a", "1"), v.HasHeader("a", "1")),
		"use JSON(...) to ignore formatting":     expects(fk.V(`{"a": 1}`), fk.V(`{"a":1}`), fk.JSON(`{"a":1}`)),
		"consider PerKey or AnyOrder # PerKey":   acrossPartitions(fk.PerKey),
		"consider PerKey or AnyOrder # AnyOrder": acrossPartitions(fk.AnyOrder),
		"use package schemaregistry or Decode": func(x *adviceRun) {
			orders := x.start()
			orders.Produce(fk.V("\x00\x00\x00\x00\x01\x07"))
			if x.fixed {
				orders = orders.Decode(func(value []byte) (any, error) { return map[string]any{"id": value[5]}, nil })
			}
			orders.RequireRecords(x, fk.InOrder(fk.JSON(`{"id":7}`)))
		},
		"only a handle from ReadUncommitted() reads it": func(x *adviceRun) {
			orders := x.start()
			txn := x.dial().transaction("t")
			txn.add("orders", 0)
			txn.produce("orders", 0, "v")
			txn.end(false)
			ifFixed(x, orders.ReadUncommitted(), orders).AwaitRecords(x, fk.InOrder(v))
		},
	}.check(t)
}

func TestDiffOmitsAdviceThatWouldNotHelp(t *testing.T) {
	t.Parallel()
	orders := fk.Start(t, fk.Topic("orders", 2)).Topic("orders")
	a, b, c := fk.V("a"), fk.V("b"), fk.V("c")
	orders.Produce(a.With("h", "1").On(0), b.On(0), c.On(1))
	for name, want := range map[string][]fk.Record{
		"lost record":             {a, b, fk.V("lost"), c},
		"lost last record":        {a, b, c, fk.V("lost")},
		"order within partition":  {b, a, c},
		"wrong value of a header": {a.With("h", "2"), b, c},
	} {
		text := failure(t, func(tb testing.TB) { orders.RequireRecords(tb, fk.InOrder(want...)) })
		require.NotRegexp(t, "AnyOrder|HasHeader", text, name)
	}
}

func TestAdviceOnRetention(t *testing.T) {
	keeps := func(config string) func(*adviceRun) {
		return func(x *adviceRun) {
			orders := x.start()
			orders.SetConfig(config, ifFixed(x, "-1", "1"))
			orders.Produce(fk.V("a").At(time.Now().Add(-time.Hour)))
			orders.ApplyRetention()
			assert.Len(x, orders.Records(), 1)
		}
	}
	adviceCases{
		"set retention.ms=-1":    keeps("retention.ms"),
		"set retention.bytes=-1": keeps("retention.bytes"),
		"raise MaxMemory": func(x *adviceRun) {
			orders := x.start(fk.MaxMemory(ifFixed[int64](x, 8<<20, 1<<20)))
			for range 4 {
				orders.Produce(fk.V(strings.Repeat("x", 512<<10)))
			}
			synctest.Wait()
			assert.Zero(x, orders.LogStart(0))
		},
	}.check(t)
}

func TestAdviceOnDataDirectories(t *testing.T) {
	// reopen writes a record to the directory, and requires that a second cluster has it.
	reopen := func(x *adviceRun, dir string, stop bool, second ...fk.Option) {
		x.start(fk.DataDir(dir), fk.ClusterID("first")).Produce(fk.V("a"))
		if stop {
			x.k.Close()
		}
		x.start(second...).RequireRecords(x, fk.InOrder(fk.V("a")))
	}
	adviceCases{
		"stop that cluster": func(x *adviceRun) {
			dir := x.TempDir()
			reopen(x, dir, x.fixed, fk.DataDir(dir))
		},
		"use that cluster ID": func(x *adviceRun) {
			dir := x.TempDir()
			reopen(x, dir, true, fk.DataDir(dir), fk.ClusterID(ifFixed(x, "first", "second")))
		},
		"give that path instead": func(x *adviceRun) {
			parent := x.TempDir()
			reopen(x, parent+"/data", true, fk.DataDir(ifFixed(x, parent+"/data", parent)))
		},
	}.check(t)
}

func TestAdviceOnReplicas(t *testing.T) {
	start := func(x *adviceRun) (topic *fk.TopicHandle, follower int) {
		x.start(fk.Brokers(2), fk.Topic("t", 1, fk.Replicas(2)))
		return x.k.Topic("t"), x.k.Topic("t").Followers(0)[0]
	}
	stalled := func(control func(x *adviceRun, topic *fk.TopicHandle, follower int)) func(*adviceRun) {
		return func(x *adviceRun) {
			topic, follower := start(x)
			topic.Replica(0, follower).DropFromISR()
			topic.Produce(fk.V("a"))
			if x.fixed {
				topic.Replica(0, follower).Resume()
			}
			control(x, topic, follower)
			assert.Len(x, topic.Records(), 1)
		}
	}
	adviceCases{
		"call Resume or ElectUnclean":       stalled(func(_ *adviceRun, t *fk.TopicHandle, follower int) { t.MoveLeader(0, follower) }),
		"resume the stalled replicas first": stalled(func(x *adviceRun, t *fk.TopicHandle, _ int) { x.k.Broker(t.Leader(0)).Remove() }),
		"call DropFromISR and produce first": func(x *adviceRun) {
			topic, follower := start(x)
			if x.fixed {
				topic.Replica(0, follower).DropFromISR()
			}
			topic.Produce(fk.V("a"))
			topic.Replica(0, follower).ElectUnclean()
			assert.Empty(x, topic.Records())
		},
		"no leader to copy from; start brokers": func(x *adviceRun) {
			x.start(fk.Brokers(3), fk.Topic("t", 1, fk.Replicas(1)))
			x.k.Topic("t").Produce(fk.V("a"))
			leader := x.k.Broker(x.k.Topic("t").Leader(0))
			if leader.Stop(); x.fixed {
				leader.Start()
			}
			assert.NoError(x, leader.Remove())
		},
	}.check(t)
}
