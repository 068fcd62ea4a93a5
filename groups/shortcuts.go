package groups

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
)

// LookedUp records a FindCoordinator request for the group, which suggests that a client will
// join.
func (s *Shard) LookedUp(now time.Time, id string) Effects {
	s.ctx.BeginStep(now)
	if g := s.classic.Group(id); g != nil && s.ctx.Phase == effects.Active {
		g.ClientAboutToJoin()
	}
	return s.endStep()
}
