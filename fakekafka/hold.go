package fakekafka

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// Hold blocks requests, or a step of a group, until the test releases it.
type Hold struct {
	k            *Cluster
	gate         *fault.Gate // of requests; nil for a step inside the coordinator
	rule         *fault.Rule
	err          error // why the rule was rejected
	group        *Group
	step         Step
	once         sync.Once // guards open
	released     atomic.Bool
	autoReleased bool   // by releaseBlocks
	blockedAtEnd string // what the hold blocked at that time, or ""
}

// Err returns the reason why the hold was rejected, or nil. See [FaultRule.Err].
func (h *Hold) Err() error { return h.err }

// Name describes the hold for messages.
func (h *Hold) Name() string {
	if h.gate != nil {
		return h.gate.Name
	}
	return h.group.holdName(h.step)
}

// Reached waits until the hold blocks something. After Release it returns an error at once.
func (h *Hold) Reached(ctx context.Context) error {
	if h.err != nil {
		return h.err
	}
	if h.released.Load() {
		return fmt.Errorf("fakekafka: wanted something blocked at %s; it was released and no longer blocks: %s",
			h.Name(), h.k.pick("call Await before Release", "wait for it before you remove it"))
	}
	err := h.k.waits.Until(ctx, wait.Spec{Wanted: "something blocked at " + h.Name(), Group: h.groupID(), Check: wait.Condition(h.blocked)})
	if err != nil && h.group != nil {
		return h.explainUnreached(err)
	}
	if err != nil {
		return h.k.explainRule(h.rule, err)
	}
	return nil
}

// Await waits until the hold blocks something.
func (h *Hold) Await(tb testing.TB) {
	tb.Helper()
	h.k.await(tb, h.groupID(), h.Reached)
}

// groupID returns "" for a hold of requests.
func (h *Hold) groupID() string {
	if h.group == nil {
		return ""
	}
	return h.group.id
}

// Release unblocks everything and ends the hold. When it returns, the released requests have been
// handled, or wait for something else.
func (h *Hold) Release() {
	h.released.Store(true)
	concurrent.Remove(&h.k.holds, h)
	h.once.Do(h.open)
}

func (h *Hold) open() {
	h.k.helper.Helper()
	if h.gate != nil {
		if h.rule != nil { // nil: there is no such step
			h.k.embedded().Faults.RemoveRule(h.rule)
		}
		h.gate.Open()
		h.k.settle()
		return
	}
	err := h.k.embedded().Controls.Release(h.group.id, groups.Step(h.step))
	_ = h.k.reportError(h.k.pick("Release of ", "cannot release ")+h.Name(), err)
}

// blocked reports whether the hold blocks something, and describes it. It runs on the control
// loop.
func (h *Hold) blocked() (bool, string) {
	if h.gate == nil {
		if sh := h.k.embedded().Groups.ShardOf(h.group.id); sh != nil && sh.Held(h.group.id, groups.Step(h.step)) {
			return true, "group " + h.group.id
		}
		return false, "nothing is blocked"
	}
	w := h.gate.Waiting()
	if len(w) == 0 {
		return false, fmt.Sprintf("nothing is blocked (%s before)", count(h.gate.Total(), "request"))
	}
	return true, w[0].String()
}

// blockedBy reports whether h blocks something, and describes it. It must not run on the control
// loop.
func (k *Cluster) blockedBy(h *Hold) (blocked bool, what string) {
	k.core.Backend.Look(func() { blocked, what = h.blocked() })
	return blocked, what
}

// unreleasedText describes a hold that blocks something when its test ends.
func (h *Hold) unreleasedText(what string) string {
	text := fmt.Sprintf("at the end of the test %s still holds: %s. %s it", h.Name(), what, h.k.pick("Release", "Remove"))
	if h.k.closing.Load() {
		text += "; Close lets a held request through: to cut it off, call Crash or the brokers' Kill first"
	}
	return text
}
