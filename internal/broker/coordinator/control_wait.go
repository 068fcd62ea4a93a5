package coordinator

import (
	"cmp"
	"context"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/groupcontrol"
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
		co.Loop.Do(func() { co.clients.Group(group).BeginWait(time.Now(), wait) })
		defer co.Loop.Do(func() { co.clients.Group(group).EndWait(wait) })
	}
	co.Loop.Do(func() { c.promptFenced(group) })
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

// promptFenced makes the fenced scripted members of a group send a heartbeat, because they send no
// periodic ones. It runs on the loop.
func (c *Controls) promptFenced(group string) {
	fenced := groupcontrol.Of(&c.co.controls, group).Fenced
	if len(fenced) == 0 {
		return
	}
	s, _ := c.co.State(group)
	for _, m := range s.Members {
		if client := c.co.clients.Group(group).Client(m.ID); fenced[m.ID] && client != nil && client.Scripted {
			c.co.observer.Prompt(client)
		}
	}
}
