package coordinator

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/display"
)

// A static member without a client stays in its group, and the others rebalance around it. How far they
// get before it is removed decides the assignment. A second cooperative round also postpones that removal.
// So FastForward lets the others go first, as they would on Kafka.

// HasLiveWork reports whether the live members of a group must act before one of its timers fires, or
// directly after that. It runs on the loop.
func (s *Skipper) HasLiveWork(group string) bool {
	if group == "" || s.unfinished[group] {
		return false
	}
	clients := s.co.clients.Group(group)
	if !clients.MayAdvanceWithoutStatic() {
		return false
	}
	state, _ := s.co.State(group)
	if s.co.Clock.Manual() {
		state.Epoch = state.AssignmentEpoch // a newer target may have to wait for the assignment interval
	}
	return clients.AdvancesWithoutStatic(time.Now(), state)
}

// AwaitLiveWork waits until HasLiveWork is false. After limit, it stays false until the next skip.
func (s *Skipper) AwaitLiveWork(group string, limit time.Duration) {
	defer s.notifyAtReconnectLimits()()
	err := s.awaitUntil(time.Now().Add(limit), func() bool { return !s.HasLiveWork(group) })
	if errors.Is(err, context.DeadlineExceeded) {
		s.co.Loop.Do(func() { s.unfinished[group] = true })
		s.co.Journal.NoteTimeLimit("time is skipped", limit.Round(time.Millisecond),
			fmt.Sprintf("the live members of group %s have not finished their rebalance", display.Name(group)))
	}
}
