package progress

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/members"
)

// The waits for what a static member's client may do have a limit. This file shows in the timeline when
// one of those limits has ended a wait.

// restartingMembers describes the static members that their restarted instance has yet to replace.
func (g group) restartingMembers() []string {
	reasons := g.clients.Restarting(time.Now(), g.State)
	g.noteLapses(pendingRestart, reasons)
	return g.describe(reasons)
}

// reasonSource is the function of members.Group that has returned some reasons.
type reasonSource uint8

const (
	pendingControl reasonSource = iota
	pendingRestart
)

type reasonsKey struct {
	group  string
	source reasonSource
}

// lastReasons is what a wait has seen when it last asked a source.
type lastReasons struct {
	epoch   int32
	reasons []members.Reason
}

// noteLapses adds a row for each reason of a static member whose time has ended since the last call.
func (g group) noteLapses(source reasonSource, current []members.Reason) {
	key := reasonsKey{g.ID, source}
	last := g.lastReasons[key]
	g.lastReasons[key] = lastReasons{g.Epoch, current}
	if last.epoch != g.Epoch { // a rebalance has ended them
		return
	}
	for _, r := range last.reasons {
		if r.Member.InstanceID != "" && !r.Until.IsZero() && !time.Now().Before(r.Until) {
			g.broker.Journal.NoteTimeLimitIn(g.scope, "a wait continues", g.reactionLimit, g.reasonText(r))
		}
	}
}
