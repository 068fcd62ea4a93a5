package fault

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// delays lets a test end the delays in progress.
type delays struct {
	current concurrent.Pointer[delayPeriod]
	ending  sync.Mutex
	active  atomic.Int32
}

// delayPeriod ends at the next call of EndDelays.
type delayPeriod struct {
	ctx context.Context
	end context.CancelFunc
}

// delay applies a rule's Delay. The cleanup of a test lifts it for the process that it stops, which
// would otherwise be reported as stuck.
func (w *ruleRun) delay(rule *Rule) error {
	r, owner := w.r, w.r.Session.Owner
	if owner.InCleanup() {
		return nil
	}
	w.in.noteRule(rule, r, fmt.Sprintf("delayed by %s", rule.Action.Delay))
	r.NoteDelay(transport.Delay{Kind: transport.ByRule, Name: rule.Name})
	defer r.EndDelay()
	w.in.delays.active.Add(1)
	defer w.in.delays.active.Add(-1)
	w.in.Loop.Notify()
	ctx, lift := context.WithCancel(w.delays)
	defer lift()
	if owner != nil && owner.Cleanup != nil {
		defer context.AfterFunc(owner.Cleanup, lift)()
	}
	if rule.EndOfDelays != nil {
		defer context.AfterFunc(rule.EndOfDelays, lift)()
	}
	err := r.Sleep(ctx, transport.ForTimer, rule.Action.Delay)
	if err == nil && owner.InCleanup() {
		w.in.noteRule(rule, r, "no longer delayed, because the test's cleanup stops its process")
	}
	return err
}

// Delaying reports whether a rule is delaying a request.
func (in *Injector) Delaying() bool { return in.delays.active.Load() > 0 }

// EndDelays lets the requests that rules are delaying continue. The rules stay active.
func (in *Injector) EndDelays() {
	in.delays.ending.Lock()
	defer in.delays.ending.Unlock()
	old := concurrent.Load(&in.delays.current)
	ctx, end := context.WithCancel(context.Background())
	concurrent.Store(&in.delays.current, &delayPeriod{ctx, end})
	if old != nil {
		old.end()
	}
}
