package fakekafka_test

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// inBubbleWithoutTB runs a test with a cluster whose controls only return their errors.
func inBubbleWithoutTB(t *testing.T, test func(*testing.T, *fk.Cluster), opts ...fk.Option) {
	synctest.Test(t, func(t *testing.T) {
		k, err := fk.New(append(opts, fk.InMemoryNetwork(), fk.ManualClock(time.Now()))...)
		require.NoError(t, err)
		defer k.Close()
		test(t, k)
	})
}

// visibleState returns what a test can read from a cluster.
func visibleState(k *fk.Cluster) []any {
	state := []any{k.Timeline(), k.Now(), k.NodeIDs(), k.ACLs(), k.Group("g").State(), k.Transaction("x").State()}
	for _, name := range []string{"orders", "prices", "new"} {
		if k.Topic(name).Partitions() > 0 {
			info, _ := k.Topic(name).Describe()
			state = append(state, info)
		}
	}
	return state
}

// Where a control takes several things, only the last is invalid.
func TestFailedControlHasNoEffect(t *testing.T) {
	t.Parallel()
	type step = func(*testing.T, *fk.Cluster)
	existing, other := fk.Allow("ada", fk.OpRead, fk.OnTopic("orders")), fk.Allow("bob", fk.OpRead, fk.OnTopic("orders"))
	tooLarge := fk.V(strings.Repeat("x", 2000))
	stop := func(t *testing.T, k *fk.Cluster) { require.NoError(t, k.Broker(2).Stop()) }
	stall := func(t *testing.T, k *fk.Cluster) {
		orders := k.Topic("orders")
		require.NoError(t, orders.MoveLeader(0, 1))
		require.NoError(t, orders.Replica(0, 2).Stall())
		require.NoError(t, orders.Produce(fk.V("unconfirmed").On(0)))
	}
	shrinkTransactionLog := func(t *testing.T, k *fk.Cluster) {
		stop(t, k)
		beginRaw(t, k, "worker", "x")
		require.NoError(t, k.Topic("__transaction_state").SetConfig("min.insync.replicas", "2"))
	}
	var closing *rawMember
	for name, c := range map[string]struct {
		before step
		call   func(*fk.Cluster) error
		want   string
		after  step // checks what visibleState does not show
	}{
		"Produce of a large record": {
			call: func(k *fk.Cluster) error { return k.Topic("orders").Produce(fk.V("a").On(0), tooLarge.On(1)) },
			want: "orders-1 rejected the records",
		},
		"Produce of a large record to the first partition": {
			call: func(k *fk.Cluster) error { return k.Topic("orders").Produce(fk.V("a").On(1), tooLarge.On(0)) },
			want: "orders-0 rejected the records",
		},
		"Produce without a key to a compacted topic": {
			call: func(k *fk.Cluster) error { return k.Topic("prices").Produce(fk.KV("a", "1").On(0), fk.V("2").On(1)) },
			want: "prices-1 rejected the records",
		},
		"Produce to an unknown partition": {
			call: func(k *fk.Cluster) error { return k.Topic("orders").Produce(fk.V("a"), fk.V("b").On(2)) },
			want: "no partition 2",
			after: func(t *testing.T, k *fk.Cluster) {
				require.NoError(t, k.Topic("orders").Produce(fk.V("next")))
				require.Zero(t, k.Topic("orders").EndOffset(1), "the round robin starts at partition 0")
			},
		},
		"Load": {
			call: func(k *fk.Cluster) error {
				return k.Topic("prices").Load(strings.NewReader(`{"partition":0,"key":"a","value":"1"} {"partition":1,"value":"2"}`))
			},
			want: "line 1",
		},
		"DeleteRecords of a compacted topic": {
			call: func(k *fk.Cluster) error { return k.Topic("prices").DeleteRecords(0, 0) },
			want: "cleanup.policy",
		},
		"DeleteRecords above the high watermark": {
			before: stall,
			call:   func(k *fk.Cluster) error { return k.Topic("orders").DeleteRecords(0, 2) },
			want:   "its high watermark is 1",
		},
		"DeleteRecords of a negative offset": {
			call: func(k *fk.Cluster) error { return k.Topic("orders").DeleteRecords(0, -2) },
			want: "or -1 for all",
		},
		"Create": {
			call: func(k *fk.Cluster) error { return k.Topic("new").Create(1, fk.With("retention.ms", "soon")) },
			want: "retention.ms",
		},
		"AddPartitions": {call: func(k *fk.Cluster) error { return k.Topic("orders").AddPartitions(1_000_001) }, want: "must be from"},
		"SetConfig":     {call: func(k *fk.Cluster) error { return k.Topic("orders").SetConfig("retention.ms", "soon") }, want: "soon"},
		"Compact":       {call: func(k *fk.Cluster) error { return k.Topic("orders").Compact() }, want: "not compacted"},
		"MoveLeader":    {before: stall, call: func(k *fk.Cluster) error { return k.Topic("orders").MoveLeader(0, 2) }, want: "stalled"},
		"ElectUncleanAt": {
			before: stall,
			call:   func(k *fk.Cluster) error { return k.Topic("orders").Replica(0, 2).ElectUncleanAt(2) },
			want:   "out of range",
		},
		"Isolate": {
			before: func(t *testing.T, k *fk.Cluster) { require.NoError(t, k.Broker(1).Isolate("b")) },
			call:   func(k *fk.Cluster) error { return k.Broker(1).Isolate("a", "b") },
			want:   "isolated from client b already",
			after:  func(t *testing.T, k *fk.Cluster) { require.NoError(t, k.Broker(1).Isolate("a")) },
		},
		"Remove": {
			before: func(t *testing.T, k *fk.Cluster) {
				stop(t, k)
				closing = joinRaw(t, k, "closing", "worker")
			},
			call: func(k *fk.Cluster) error { return k.Broker(1).Remove() },
			want: "no other broker is running",
			after: func(t *testing.T, k *fk.Cluster) {
				closing.Close()
				require.Zero(t, skipInBackground(k, time.Minute)(), "its coordinator has not moved, so it will not reconnect")
			},
		},
		"Abort":  {before: shrinkTransactionLog, call: func(k *fk.Cluster) error { return k.Transaction("x").Abort() }, want: "too few"},
		"Fence":  {before: shrinkTransactionLog, call: func(k *fk.Cluster) error { return k.Transaction("x").Fence() }, want: "too few"},
		"Expire": {before: shrinkTransactionLog, call: func(k *fk.Cluster) error { return k.Transaction("x").Expire() }, want: "too few"},
		"SetCommitted": {
			call: func(k *fk.Cluster) error { return k.Group("g").SetCommitted("orders", map[int32]int64{0: 1, 1: -1}) },
			want: "negative",
		},
		"MoveCoordinator": {before: stop, call: func(k *fk.Cluster) error { return k.Group("g").MoveCoordinator(2) }, want: "not running"},
		"Rebalance":       {call: func(k *fk.Cluster) error { return k.Group("g").Rebalance() }, want: "no members"},
		"JoinAll": {
			call: func(k *fk.Cluster) error {
				require.Empty(t, k.JoinAll("g", fk.Member{Topics: []string{"orders"}}, fk.Member{Protocol: 9}))
				return k.Group("g").Member("member-1").Evict()
			},
			want: "member-1",
			after: func(t *testing.T, k *fk.Cluster) {
				k.Join("g", fk.Member{Topics: []string{"orders"}})
				require.Equal(t, "member-1", k.Group("g").State().Members[0].ClientID)
			},
		},
		"CreateACLs": {call: func(k *fk.Cluster) error { return k.CreateACLs(other, fk.ACL{}) }, want: "CreateACLs"},
		"DeleteACLs": {call: func(k *fk.Cluster) error { return k.DeleteACLs(existing, other) }, want: "does not exist"},
	} {
		t.Run(name, func(t *testing.T) {
			inBubbleWithoutTB(t, func(t *testing.T, k *fk.Cluster) {
				require.NoError(t, k.Topic("orders").Produce(fk.V("first").On(0)))
				require.NoError(t, k.Group("g").SetCommitted("orders", map[int32]int64{0: 0}))
				dialRaw(t, k, "setup").Do(&kmsg.FindCoordinatorRequest{Version: 3, CoordinatorKey: "x", CoordinatorType: 1})
				if c.before != nil {
					c.before(t, k)
				}
				state := visibleState(k)
				require.ErrorContains(t, c.call(k), c.want)
				require.Equal(t, state, visibleState(k))
				if c.after != nil {
					c.after(t, k)
				}
			}, fk.Brokers(2), fk.ACLs(existing), fk.SuperUsers("ANONYMOUS"),
				fk.Config("offsets.topic.replication.factor", "2"), fk.Config("transaction.state.log.replication.factor", "2"),
				fk.Config("transaction.state.log.min.isr", "1"),
				fk.Topic("orders", 2, fk.Replicas(2), fk.With("max.message.bytes", "1000")),
				fk.Topic("prices", 2, fk.With("cleanup.policy", "compact")))
		})
	}
}

func TestIsolateAcceptsRepeatedClient(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.Broker(1).Isolate("a", "b", "a")
		require.Equal(t, 2, eventsWith(k, "isolation of broker 1"))
		k.Broker(1).Heal()
		dialRaw(t, k, "a").Do(metadataRequest())
		dialRaw(t, k, "b").Do(metadataRequest())
	})
}

// The following controls cannot undo their first part, so their errors must describe it.

func TestFailedFastForwardReportsSkippedTime(t *testing.T) {
	t.Parallel()
	inBubbleWithoutTB(t, func(t *testing.T, k *fk.Cluster) {
		slow := joinRaw(t, k, "g", "slow") // it keeps heartbeating, and never rejoins
		require.NoError(t, k.Group("g").Rebalance())
		k.Join("other", fk.Member{Topics: []string{"orders"}}).Leave()
		failed, from := make(chan error, 1), k.Now()
		go func() { failed <- k.FastForward(time.Hour) }()
		for len(failed) == 0 {
			slow.Do(slow.heartbeat())
			time.Sleep(100 * time.Millisecond)
		}
		require.ErrorContains(t, <-failed, "the clock has already moved by 1m0s") // its rebalance timeout
		require.WithinDuration(t, from.Add(time.Minute), k.Now(), time.Millisecond)
		k.Join("other", fk.Member{Topics: []string{"orders"}})
		require.Equal(t, k.Now().Sub(from), k.Group("other").Interruptions()[0].FastForwarded)
	}, fk.Topic("orders", 1), fk.WaitLimit(time.Second))
}

func TestFailedStartReportsStoppedBroker(t *testing.T) {
	t.Parallel()
	listen := func(addr string) net.Listener {
		l, err := net.Listen("tcp", addr)
		if err != nil {
			t.Skipf("the port was taken meanwhile: %v", err)
		}
		t.Cleanup(func() { l.Close() })
		return l
	}
	free := listen("127.0.0.1:0")
	require.NoError(t, free.Close())
	k, err := fk.New(fk.Listen(free.Addr().String()))
	if err != nil {
		t.Skipf("the port was taken meanwhile: %v", err)
	}
	defer k.Close()
	require.NoError(t, k.Broker(1).Stop())
	listen(free.Addr().String())
	require.ErrorContains(t, k.Broker(1).Start(), "the broker remains stopped")

	state := visibleState(k)[3:]
	require.Error(t, k.Broker(2).Add(free.Addr().String()))
	require.Equal(t, []int{1}, k.NodeIDs())
	require.Equal(t, state, visibleState(k)[3:])
}

func TestFailedSaveReportsChange(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "data")
	k, err := fk.New(fk.DataDir(dir), fk.Topic("orders", 1), fk.User("ada", "secret"))
	require.NoError(t, err)
	defer k.Close()
	if err := os.Rename(dir, dir+".moved"); err != nil {
		t.Skipf("this system cannot move a directory with open files: %v", err)
	}
	require.NoError(t, os.WriteFile(dir, nil, 0o600))
	const want = "the change is in effect, but is not stored"
	require.ErrorContains(t, k.Topic("orders").AddPartitions(1), want)
	require.Equal(t, 2, k.Topic("orders").Partitions())
	require.ErrorContains(t, k.Group("g").SetConfig("share.auto.offset.reset", "earliest"), want)
	require.ErrorContains(t, k.User("bob").SetPassword("secret"), want)
}
