//go:build long

package pairs

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

type protocol struct {
	name    string
	option  kgo.Opt
	barrier fk.Step // where a rebalance can be held
}

var protocols = []protocol{
	{"classic", kgo.Balancers(kgo.RangeBalancer()), fk.JoinBarrier},
	{"kip848", kgo.ServerSideBalancer(), fk.Assign},
}

// facts is what a test knows from its own calls. It decides which calls apply.
type facts struct {
	holds       int  // not yet released
	paused      bool // instance a
	stopped     bool // broker 1
	isolated    bool // broker 1
	stalled     bool // the follower
	hasRule     bool
	inLockstep  bool
	transaction bool // one is open
	secured     bool // with TLS, SASL and ACLs
}

// A state is reached from a settled group. In most states, a request waits for the test.
type state struct {
	name  string
	only  string // the protocol, if the other has no such state or would behave the same
	facts facts
	enter func(*world)
}

var states = []state{
	{"settled", "", facts{}, func(*world) {}},
	{"commit", "", facts{holds: 1}, func(w *world) { w.hold(w.g.Hold(fk.Commit), w.commit) }},
	{"barrier", "", facts{holds: 1}, func(w *world) { w.hold(w.g.Hold(w.protocol.barrier), w.rebalance) }},
	{"paused", "", facts{paused: true}, (*world).blockHeartbeat},
	{"fenced", "", facts{paused: true}, func(w *world) {
		w.blockHeartbeat()
		w.must(w.g.Member("a").Fence())
	}},
	{"writes", "classic", facts{holds: 2}, func(w *world) {
		for _, name := range []string{"a", "b"} {
			w.hold(w.k.On(fk.Produce).From(name).Hold(), func() { w.write(name) })
		}
	}},
	{"join", "", facts{holds: 1}, func(w *world) {
		w.hold(w.g.Hold(fk.Join), func() { w.must(w.g.Member("a").Evict()) })
	}},
	{"leave", "", facts{holds: 1}, func(w *world) {
		w.hold(w.g.Hold(fk.Leave), func() { w.running.Go(func() { _ = w.b.Stop() }) })
		w.size, w.sizeWithoutA = 1, 0
	}},
	{"revocation", "kip848", facts{holds: 1}, func(w *world) {
		w.must(w.b.Stop())
		w.must(w.wait(func(ctx context.Context) error { return w.g.Stable(ctx, 1) }))
		w.hold(w.g.Hold(fk.RevokeAck), func() { w.must(w.b.Restart()) })
	}},
	{"sync", "classic", facts{holds: 1}, func(w *world) { w.hold(w.g.Hold(fk.Sync), w.rebalance) }},
	{"beat", "kip848", facts{holds: 1}, func(w *world) { w.hold(w.g.Hold(fk.Beat), func() { time.Sleep(6 * interval) }) }},
	{"reply", "kip848", facts{holds: 1}, func(w *world) { w.hold(w.k.On(fk.OffsetCommit).HoldReply(), w.commit) }},
	{"delayed", "kip848", facts{hasRule: true}, func(w *world) {
		w.rule = w.k.On(fk.OffsetCommit).Delay(time.Hour)
		w.commit()
	}},
	{"isolated", "classic", facts{isolated: true}, func(w *world) {
		w.must(w.k.Broker(1).Isolate("a"))
		w.commit()
	}},
	{"stopped", "classic", facts{stopped: true}, func(w *world) { w.must(w.k.Broker(1).Stop()) }},
	{"replicating", "kip848", facts{stalled: true}, func(w *world) {
		w.must(w.follower().Stall())
		w.write("a")
	}},
	{"lockstep", "classic", facts{inLockstep: true}, func(w *world) {
		w.must(w.g.Lockstep())
		w.must(w.g.Member("a").Evict())
		time.Sleep(3 * interval) // its join is kept out
	}},
	{"transaction", "kip848", facts{holds: 1, transaction: true}, func(w *world) {
		w.hold(w.k.On(fk.EndTxn).Hold(), func() { w.k.Go("tx", w.transact) })
	}},
	{"secured", "kip848", facts{holds: 1, secured: true}, func(w *world) { w.hold(w.g.Hold(fk.Commit), w.commit) }},
}

// hold calls provoke, and waits until h blocks something.
func (w *world) hold(h *fk.Hold, provoke func()) {
	provoke()
	w.must(w.wait(h.Reached))
	w.holds = append(w.holds, h)
}

func (w *world) rebalance() { w.must(w.g.Rebalance()) }

func (w *world) follower() *fk.ReplicaHandle { return w.orders.Replica(0, 2) }

func (w *world) blockHeartbeat() {
	w.must(w.g.Member("a").Pause())
	w.paused = true
	time.Sleep(interval * 3 / 2)
}

// transact is a program that commits one transaction.
func (w *world) transact(ctx context.Context, p *fk.Process) error {
	w.running.Add(1)
	defer w.running.Done()
	cl, err := w.newClient(p, kgo.TransactionalID("tx"))
	if err != nil {
		return err
	}
	defer cl.Close()
	if err := cl.BeginTransaction(); err != nil {
		return err
	}
	if err := cl.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: []byte("t")}).FirstErr(); err != nil {
		return err
	}
	_ = cl.EndTransaction(ctx, kgo.TryCommit) // a control may abort it
	<-ctx.Done()
	return nil
}
