package shortcut

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
)

// lateSyncWindow is how long after the start of a second round a SyncGroup of the first is accepted.
const lateSyncWindow = 100 * time.Millisecond

// SecondRound implements AcceptLateSync. In a cooperative rebalance, a member that has revoked
// partitions rejoins at once, which fails any SyncGroup that has not arrived yet. On Kafka that is
// rare, because the leader's assignment must be replicated first. Here nothing takes time, so the
// scheduler would decide whether a member gets the callback of the first round.
//
// The member cannot tell an accepted request from one that arrived just before the rejoin.
type SecondRound struct {
	generation int32 // of the first round
	start      time.Time
}

// Begin records the rejoin that ends a generation.
func (s *SecondRound) Begin(generation int32, now time.Time) { *s = SecondRound{generation, now} }

// Follows reports whether the second round is the one that ends a generation.
func (s *SecondRound) Follows(generation int32) bool { return generation == s.generation }

// Accepts reports whether a member still gets its assignment for this generation.
func (s *SecondRound) Accepts(c model.Client, generation int32, now time.Time) bool {
	return IsLibrary(c) && s.Follows(generation) && now.Sub(s.start) < lateSyncWindow
}
