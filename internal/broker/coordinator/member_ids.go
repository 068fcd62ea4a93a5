package coordinator

import (
	"hash/fnv"
	"math/rand/v2"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// A classic group's leader sorts the members by ID. Java's sticky assignors also depend on the IDs'
// hashes, and so does the choice of a leader after a downgrade. So in lockstep, the random part of an ID
// is the same in every run, and begins with a rank that follows the order of admission.

// idSource is the source of a shard's random member IDs.
type idSource struct {
	rand.PCG
	fixed *rand.PCG // the source of the next ID, if it is not random
	rank  uint64    // the first 32 bits of that ID, unless it is 0
}

func (s *idSource) Uint64() uint64 {
	n := s.PCG.Uint64() // drawn in any case, so that a seed gives the other clients the same IDs
	if s.fixed != nil {
		n = s.fixed.Uint64()
	}
	if s.rank != 0 {
		n, s.rank = s.rank<<32|n>>32, 0
	}
	return n
}

// unfix makes the next ID random again.
func (s *idSource) unfix() { s.fixed, s.rank = nil, 0 }

// fixNextID chooses the ID that a request gets, if it asks a group in lockstep for one and needs that.
func (co *Groups) fixNextID(sh *shard, group string, w *waitingRequest) {
	join, isJoin := w.Body.(*kmsg.JoinGroupRequest)
	state := co.lockstep[group]
	if !isJoin || join.MemberID != "" || state == nil || w.Sender.Scripted {
		return
	}
	s, _ := sh.State(group)
	// Only the ID of a plain client in a classic group begins with a name of its own.
	if w.Sender.Process == nil && join.InstanceID == nil && s.Protocol != groupstate.Consumer {
		return
	}
	isReplaced := func(m groups.MemberState) bool { return join.InstanceID != nil && m.InstanceID == *join.InstanceID }
	if i := slices.IndexFunc(s.Members, isReplaced); i >= 0 {
		// Replacements arrive in any order, so they take no rank. The count keeps an ID from being issued
		// twice if a reload restores its predecessor.
		state.replacements[*join.InstanceID]++
		former := fnv.New64()
		former.Write([]byte(s.Members[i].ID))
		sh.seed.fixed = rand.NewPCG(former.Sum64(), state.replacements[*join.InstanceID])
		return
	}
	// The ranks start over with each lockstep, so the generation keeps the ID from being that of an earlier
	// member, as one from a data directory.
	state.entries++
	sh.seed.fixed, sh.seed.rank = rand.NewPCG(uint64(state.entries), uint64(s.Epoch)), uint64(state.entries)
}
