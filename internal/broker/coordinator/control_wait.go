package coordinator

import (
	"cmp"
	"context"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/broker/members"
)

// AnySize is the size of a wait that admits no client.
const AnySize = -1

// Await waits for a state of a group. check runs on the loop after every change, and only reads.
// Meanwhile a group in lockstep admits the clients that bring it to size. Await fails if that group
// turns out to be of a kind that does not support lockstep.
func (c *Controls) Await(ctx context.Context, group string, size int, check func() bool) error {
	co := c.co
	if size != AnySize {
		wait := &members.Wait{Size: size}
		c.prepareWait(group, func() bool {
			g := co.clients.Group(group)
			g.BeginWait(time.Now(), wait)
			return g.InLockstep()
		})
		defer co.Loop.Do(func() { co.clients.Group(group).EndWait(wait) })
	}
	c.prepareWait(group, func() bool { return c.promptFenced(group) })
	var unsupported error
	err := co.Loop.Await(ctx, func() bool {
		g := co.clients.Group(group)
		if g.InLockstep() {
			unsupported = c.checkLockstep(group)
		}
		passed := unsupported != nil || check()
		if passed {
			g.ForgetSize()
		}
		return passed
	})
	return cmp.Or(err, unsupported)
}

// prepareWait runs a step on the loop. If the step may have made scripted members act, it waits for
// them. Otherwise the wait could pass before their last request, which would race with the next call.
func (c *Controls) prepareWait(group string, step func() (membersAct bool)) {
	if membersAct, _ := eventloop.Call(c.co.Loop, step); membersAct {
		c.co.observer.AwaitIdle(group)
	}
}

// promptFenced makes the fenced scripted members of a group send a heartbeat, because they send no
// periodic ones. It reports whether there were any, and runs on the loop.
func (c *Controls) promptFenced(group string) (prompted bool) {
	fenced := groupcontrol.Of(&c.co.controls, group).Fenced
	if len(fenced) == 0 {
		return false
	}
	s, _ := c.co.State(group)
	for _, m := range s.Members {
		if client := c.co.clients.Group(group).Client(m.ID); fenced[m.ID] && client != nil && client.Scripted {
			c.co.observer.Prompt(client)
			prompted = true
		}
	}
	return prompted
}
