package fakekafka

import (
	"context"
	"slices"
	"time"
)

// A client can close, or forget its member ID, without leaving its classic group. kafka-go does so
// during a rebalance and after a long pause. The rebalance then waits until that member's session
// expires, and so does the Close of each client whose JoinGroup is in flight. Once the test's
// function has ended, that would only delay its cleanups.

const (
	// departedCheck is the interval between two checks. A member must be silent at both, because
	// kafka-go is briefly disconnected between two generations.
	departedCheck = 500 * time.Millisecond
	// departedWatch ends the checks, whose timer would keep a bubble from reporting a deadlock.
	departedWatch = 2 * time.Minute
)

type groupMember struct{ group, member string }

// evictDeparted removes the silent members that rebalances wait for, until ctx ends.
func (k *Cluster) evictDeparted(ctx context.Context) {
	var earlier []groupMember
	for range departedWatch / departedCheck {
		select {
		case <-ctx.Done():
			return
		case <-time.After(departedCheck):
		}
		silent := k.silentInRebalances()
		for _, m := range silent {
			if slices.Contains(earlier, m) {
				// It fails only if the member is gone by now.
				_, _ = k.embedded().Groups.Evict(m.group, "its client is gone and the test has ended", m.member)
			}
		}
		earlier = silent
	}
}

// silentInRebalances returns the members of rebalancing classic groups that do not heartbeat.
func (k *Cluster) silentInRebalances() (silent []groupMember) {
	k.core.Backend.Look(func() {
		for _, id := range k.groupIDs() {
			s, _ := k.core.Backend.GroupState(id)
			if s.State != "PreparingRebalance" && s.State != "CompletingRebalance" {
				continue
			}
			for _, m := range s.Members {
				if k.embedded().Groups.Silent(id, m.ID) {
					silent = append(silent, groupMember{id, m.ID})
				}
			}
		}
	})
	return silent
}
