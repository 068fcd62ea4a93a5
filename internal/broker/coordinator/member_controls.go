package coordinator

import (
	"time"

	"github.com/fakekafka/fakekafka/groups"
)

// This file has the test's controls of single members, and tracks which clients have yet to learn
// of a control.

// Evict removes members as a session timeout would, in the given order. The group computes one
// assignment for all of them. It returns how many it removed, and the last error.
func (co *Groups) Evict(group, cause string, members ...string) (evicted int, err error) {
	err = co.control(group, func(now time.Time, sh *shard) (last error) {
		for _, member := range members {
			fx, err := sh.Evict(now, group, member, cause)
			co.apply(now, sh, fx)
			if err != nil {
				last = err
				continue
			}
			evicted++
		}
		return last
	})
	return evicted, err
}

// Fence makes a member's next request fail. The fence survives a move of the coordinator.
func (co *Groups) Fence(group, member string) error {
	return co.Control(group, func(now time.Time, s *groups.Shard) (groups.Effects, error) {
		fx, err := s.Fence(now, group, member)
		if err == nil {
			co.fenced[memberKey{group, member}] = true
		}
		return fx, err
	})
}

// restoreFences applies the fences that have not acted yet to a newly loaded shard.
func (co *Groups) restoreFences(now time.Time, sh *shard) {
	for k := range co.fenced { // a fence has no effects, so the order does not matter
		if sh.HasMember(k.group, k.member) {
			_, _ = sh.Fence(now, k.group, k.member)
		}
	}
}

// trackFences forgets a fence that has acted, or whose member is gone.
func (co *Groups) trackFences(ev *groups.Event) {
	if len(co.fenced) == 0 {
		return
	}
	switch ev.Kind {
	case groups.EventFenced, groups.EventLeft, groups.EventExpired, groups.EventEvicted:
		delete(co.fenced, memberKey{ev.Group, ev.Member})
	case groups.EventReplaced:
		delete(co.fenced, memberKey{ev.Group, ev.Replaces})
	case groups.EventConverted: // the group has new members under the old IDs
		for k := range co.fenced {
			if k.group == ev.Group {
				delete(co.fenced, k)
			}
		}
	}
}

// Control is a call of the test that takes effect with a client's next request.
type Control int

// The controls that a client can be unaware of.
const (
	Fenced       Control = iota
	Removed              // it was evicted, or has expired
	Disconnected         // its connection was closed, or its coordinator has moved
)

// Unaware is a client that can send requests and has not noticed a control yet.
type Unaware struct {
	Client string
	Of     Control
	// Since is the wall-clock time from which it could have noticed. It is zero for a fence, which
	// applies only to clients that still count as heartbeating.
	Since time.Time
}

// PromptFenced makes the fenced scripted members of a group send a heartbeat, because they send no
// periodic ones.
func (co *Groups) PromptFenced(group string) {
	co.Loop.Do(func() {
		if len(co.fenced) == 0 {
			return
		}
		s, _ := co.State(group)
		for _, m := range s.Members {
			if k := (memberKey{group, m.ID}); co.fenced[k] && co.clients[k] != nil {
				co.clients[k].Prompt()
			}
		}
	})
}

// Unaware returns the clients of a group that have yet to notice a control. It omits those that
// the test has paused or holds. It includes removed members only in lockstep: otherwise they return
// as soon as they notice, and the smaller group would never be stable. It runs on the loop.
func (co *Groups) Unaware(s groups.State) (all []Unaware) {
	for _, m := range s.Members {
		k := memberKey{s.ID, m.ID}
		switch at := co.disconnectedAt(k); {
		case !co.fenced[k] && at.IsZero() || !co.sendsNext(k):
		case co.fenced[k]:
			all = append(all, Unaware{Client: m.ClientID, Of: Fenced})
		default:
			all = append(all, Unaware{m.ClientID, Disconnected, at})
		}
	}
	if t := co.turnovers[s.ID]; t != nil && co.gates[s.ID] != nil {
		for _, r := range t.removed {
			if !r.told && r.client.Acts() {
				all = append(all, Unaware{r.Client, Removed, r.wall})
			}
		}
	}
	return all
}
