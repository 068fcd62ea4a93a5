package coordinator

import (
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// A classic group writes its members to the log only at the end of a rebalance. As on Kafka, a
// coordinator that loads the group before then gets back the members that have left or were removed.
// A restart has promised to skip the sessions of the previous incarnation, so it removes those again.

// replacedMember is a member of an incarnation that a restart has replaced.
type replacedMember struct{ id, cause string }

// EvictReplaced is Evict for members that must stay removed if the group is loaded again.
func (c *Controls) EvictReplaced(group, cause string, members ...string) (evicted int, err error) {
	return c.onMembers(group, members, func(now time.Time, s *groups.Shard, member string) (groups.Effects, error) {
		effects, err := s.Evict(now, group, member, cause)
		if err == nil && isClassic(s, group) {
			c.co.replaced[group] = append(c.co.replaced[group], replacedMember{member, cause})
		}
		return effects, err
	})
}

func isClassic(s *groups.Shard, group string) bool {
	state, _ := s.State(group)
	return state.Protocol == groupstate.Classic
}

// evictReplaced removes the replaced members that a shard has just loaded.
func (co *Groups) evictReplaced(now time.Time, sh *shard) {
	for _, group := range sorted.Keys(co.replaced) {
		if co.shardNow(group) != sh {
			continue
		}
		for _, m := range co.replaced[group] {
			if sh.HasMember(group, m.id) {
				effects, _ := sh.Evict(now, group, m.id, m.cause) // if the log is read-only, the session continues
				co.dirty[sh.partition] = struct{}{}
				co.apply(now, sh, effects)
			}
		}
	}
}
