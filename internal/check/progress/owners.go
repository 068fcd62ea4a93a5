package progress

import (
	"slices"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core/backend"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// ClientView returns a group's state with what its clients own. Each member's Owned has all that
// its client has received and not given up, and Revoking is the part of it that the client must
// give up. The coordinator's Owned differs: it omits partitions that are being revoked, and for a
// classic member it is the latest stored assignment. ClientView runs on the control loop.
func ClientView(b backend.Backend, s groups.State) groups.State {
	var model *ownership.Group // nil on a real cluster
	if e, ok := b.(backend.Embedded); ok {
		model = e.Groups.Ledger().Ownership(s.ID)
	}
	s.Members = slices.Clone(s.Members)
	for i := range s.Members {
		m := &s.Members[i]
		if model != nil && m.Protocol == groupstate.Classic {
			if owned := model.Owned(m.ID); owned != nil {
				m.Owned, m.Revoking = owned, groupstate.Without(owned, m.Owned)
				// A rebalance that interrupts another one discards the stored assignment.
				if s.Protocol == groupstate.Classic && s.State != groupstate.Stable && len(m.Assignment) == 0 {
					m.Revoking = nil
				}
			} else if m.Revoking = nil; m.Owned != nil {
				m.Owned = map[string][]int32{}
			}
		} else if len(m.Revoking) > 0 {
			m.Owned = Union(m.Owned, m.Revoking)
		}
	}
	return s
}

// summary describes the group with what its clients own, if the evaluation explains.
func (g group) summary() string {
	if g.isBrief {
		return ""
	}
	return diagnose.Summary(g.numbers().Group(ClientView(g.b, g.State)))
}

// label names a member in a message.
func (g group) label(m groups.MemberState) string {
	return diagnose.MemberLabel(g.numbers().Member(g.ID, m))
}

func (g group) numbers() display.Numbers { return Numbers(g.b) }

// Numbers returns the numbers that tell the members of one process apart.
func Numbers(b backend.Backend) display.Numbers {
	if e, ok := b.(backend.Embedded); ok {
		return e.Groups.MemberNumber
	}
	return display.NoNumbers
}

// Union returns the partitions that are in a or b, in sorted lists.
func Union(a, b map[string][]int32) map[string][]int32 {
	all := map[string][]int32{}
	for _, set := range []map[string][]int32{a, b} {
		for topic, partitions := range set {
			all[topic] = slices.Compact(sorted.Copy(append(all[topic], partitions...)))
		}
	}
	return all
}
