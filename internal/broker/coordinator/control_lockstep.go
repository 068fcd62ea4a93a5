package coordinator

import (
	"errors"
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// This file has the controls that decide when members enter and leave.

// LockstepTest is the test that has put a group in lockstep. Its methods are called on the loop.
type LockstepTest interface {
	// Unattended is called for each members.Unattended.
	Unattended()
	// RunningWait is as in members.Env.
	RunningWait() (began time.Time, limit time.Duration)
}

// lockstep is the coordinator's state of a group in lockstep.
type lockstep struct {
	test LockstepTest
	// These fields count the IDs that fixNextID has chosen.
	entries      uint32
	replacements map[string]uint64 // by instance ID
}

// ExpectMembers makes a group's next assignment wait for n members. It waits at most limit, in real
// time, from the first member's arrival. In lockstep, it admits members once, and has no limit.
func (c *Controls) ExpectMembers(group string, n int, limit time.Duration) error {
	return c.onShard(group, func(now time.Time, sh *shard) error {
		g := c.co.clients.Group(group)
		if g.InLockstep() {
			g.AdmitOnce(time.Now(), n)
			return nil
		}
		if c.co.Clock.Manual() {
			g.TimeExpectation()
		}
		c.co.apply(now, sh, sh.ExpectMembers(now, group, n, limit))
		return nil
	})
}

// ExpectedMembers returns the n of a group's ExpectMembers, or 0 if none is in effect.
func (c *Controls) ExpectedMembers(group string) (n int) {
	c.co.Loop.Inspect(func() {
		n = c.co.clients.Group(group).AdmitsOnce()
		if e := c.co.Expected(group); e.Waits() {
			n = e.N
		}
	})
	return n
}

// CancelExpectations undoes ExpectMembers for the selected groups. It also forgets a missed one.
func (c *Controls) CancelExpectations(selected func(group string) bool) {
	all := func() []string { return groupcontrol.Groups(&c.co.controls) }
	c.onGroups(all, selected, c.co.cancelExpectation)
}

// onGroups changes the selected groups in one turn of the loop, and waits for their scripted members.
func (c *Controls) onGroups(all func() []string, selected func(group string) bool, change func(group string)) {
	var changed []string
	c.co.Loop.Do(func() {
		for _, group := range all() {
			if selected(group) {
				change(group)
				changed = append(changed, group)
			}
		}
	})
	for _, group := range changed {
		c.co.observer.AwaitIdle(group)
	}
}

func (co *Groups) cancelExpectation(group string) {
	co.clients.Group(group).CancelAdmitOnce()
	if co.Expected(group).N == 0 {
		return
	}
	sh, now := co.shardNow(group), co.Clock.Now()
	if sh == nil { // the coordinator is stopped, and the next one would enforce the expectation
		groupcontrol.Update(&co.controls, group, func(of *groupcontrol.Controls) { of.Expect = groupcontrol.Expectation{} })
		return
	}
	co.dirty[sh.partition] = struct{}{}
	co.apply(now, sh, sh.ExpectMembers(now, group, 0, 0))
}

// Lockstep puts a group in lockstep until EndLockstep. The group need not exist. reactionLimit is
// as for members.Group.Pending.
func (c *Controls) Lockstep(group string, reactionLimit time.Duration, test LockstepTest) error {
	return c.onShard(group, func(now time.Time, sh *shard) error {
		if err := c.checkLockstep(group); err != nil {
			return err
		}
		if c.co.lockstep[group] == nil {
			c.co.lockstep[group] = &lockstep{test: test, replacements: map[string]uint64{}}
		}
		if takesOver := c.co.clients.Group(group).BeginLockstep(sh, reactionLimit); takesOver {
			c.co.apply(now, sh, sh.ExpectMembers(now, group, 0, 0))
		}
		return nil
	})
}

// checkLockstep returns an error if a group is of a kind that does not support lockstep.
func (c *Controls) checkLockstep(group string) error {
	if s, _ := c.co.State(group); s.Protocol == groupstate.Share || s.Protocol == groupstate.Streams {
		return fmt.Errorf("lockstep supports only classic and KIP-848 groups, and this is a %s group; %s",
			s.Protocol, c.co.Audience.Pick("use ExpectMembers", "use expect_members or POST expect-members"))
	}
	return nil
}

// EndLockstep ends lockstep for the selected groups.
func (c *Controls) EndLockstep(selected func(group string) bool) {
	c.onGroups(c.co.LockstepGroups, selected, func(group string) {
		c.co.carryOut(c.co.shardNow(group), group, c.co.clients.Group(group).EndLockstep())
		delete(c.co.lockstep, group)
	})
}

// Admit names the clients of a group's next admission.
func (c *Controls) Admit(group string, names []string) error {
	return c.onShard(group, func(time.Time, *shard) error {
		g := c.co.clients.Group(group)
		if !g.InLockstep() {
			return errors.New("the group is not in lockstep; " + c.co.Audience.Pick("call Lockstep first", "put it in lockstep first"))
		}
		g.Admit(journal.ScopeOf(group), names)
		return nil
	})
}

// LeaveTogether sets whether a group defers the leaves of a stopping process. The group need not exist.
func (c *Controls) LeaveTogether(group string, on bool) error {
	ok := c.co.Loop.Do(func() {
		groupcontrol.Update(&c.co.controls, group, func(of *groupcontrol.Controls) { of.LeaveTogether = on })
	})
	if !ok {
		return eventloop.ErrClosed
	}
	return nil
}
