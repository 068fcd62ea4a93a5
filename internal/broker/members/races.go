package members

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// raceWindow is the longest time between two changes that a failure reports as a race.
const raceWindow = 5 * time.Second

// Change is a client's entry into a group, or its departure. Kind is "" if there was none.
type Change struct {
	Client string
	Kind   model.EventKind
	At     time.Time // in the broker's time
}

// Race is a join that followed another change at a time that the test did not choose.
type Race struct{ Earlier, Join Change }

// Races holds the latest race of each kind in a group.
type Races struct {
	Overlap Race   // the test did not wait for the group between the two
	Return  Race   // an evicted client that was not paused has rejoined
	Leaver  string // the name of a process whose members have left one by one
	// Refills counts the joins that have followed a departure since the test last waited for the group.
	Refills int
}

type history struct {
	last     Change // the latest change since the test last waited for the group
	assigned bool   // the assignor has run since last
	races    Races
}

func (h *history) noteChange(c *Client, change Change) {
	if !c.Scripted { // scripted members act in a fixed order
		h.last, h.assigned = change, false
	}
}

// Races returns the group's races. In lockstep, only leaves can race.
func (g *Group) Races() Races { return g.history.races }

// noteJoin forgets the client's removal, and records whether its join was a race.
func (g *Group) noteJoin(ev *model.Event, from *Request) {
	var former record
	if r := g.removalOf(from.Sender); r != nil {
		former = *r
		g.removed = slices.DeleteFunc(g.removed, func(other *record) bool { return other == r })
	}
	key := kmsg.Key(from.Body.Key())
	if from.Sender.Scripted || !supportsLockstep(key) || g.InLockstep() {
		return // lockstep would change nothing
	}
	h, join := &g.history, Change{display.Bounded(from.Sender.ID), ev.Kind, ev.At}
	followsChange := h.last.Kind != "" && join.At.Sub(h.last.At) < raceWindow
	sharesAssignment := h.last.Kind == model.EventJoined && !h.assigned
	if h.last.Kind != "" && h.last.Kind != model.EventJoined {
		h.races.Refills++
	}
	switch {
	case former.racing:
		h.races.Return = Race{former.removal, join}
	case from.expected: // the assignment waits for this join, whenever it arrives
		return
	case followsChange && !sharesAssignment && g.hasOtherRunningMember(ev.Member):
		h.races.Overlap = Race{h.last, join}
	}
	h.noteChange(from.Sender, join)
}

// hasOtherRunningMember reports whether the group has another member whose process has not ended.
// Without one, as after a restart of the only instance, the time of a join decides no assignment.
func (g *Group) hasOtherRunningMember(member string) bool {
	for id, r := range g.joined {
		isReplaced := r.client.Process != nil && r.client.Process.IsReplaced()
		if id != member && !isReplaced && !r.client.Link().Crashed {
			return true
		}
	}
	return false
}

// noteLeave records whether a member has left separately from another member of its process, although
// the test could have made them leave together.
func (g *Group) noteLeave(r *record) {
	p := r.client.Process
	if p == nil || g.leavesTogether(p) {
		return
	}
	// In Go, the leaves of a running process cannot be combined. Other tests mark the stop themselves.
	if p.Stop() == NotStopping && g.table.Audience == textfmt.ForGo {
		return
	}
	if r.outlives {
		g.history.races.Leaver = p.Name()
	}
	for _, other := range g.membersOf(p) {
		other.outlives = true
	}
}
