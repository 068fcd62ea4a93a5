package servicetest

import (
	"context"
	"sync"
	"time"
)

// A Go service usually checks ctx.Err after each poll, and discards the polled records at a shutdown.
// That is correct only if it does not commit them. A timer would almost never stop it between the
// poll and the check, so this file holds the check until the stop.

// checks has the names of the instances whose next call of ctx.Err is held.
type checks struct{ armed sync.Map }

func (c *checks) wrap(ctx context.Context, name string) context.Context {
	return heldContext{ctx, c, name}
}

type heldContext struct {
	context.Context
	checks *checks
	name   string
}

func (c heldContext) Err() error {
	if _, isArmed := c.checks.armed.LoadAndDelete(c.name); isArmed {
		<-c.Done()
	}
	return c.Context.Err()
}

// holdAfterPoll sends input to an idle instance, and holds its next check until it is stopped. It
// returns false if no check comes, as in a child process.
func (b *testbed) holdAfterPoll(name string) bool {
	const moment = time.Second / 4
	defer func(window int) { b.window = window }(b.window)
	b.window = 0
	b.awaitResults()
	b.endEvent()
	b.linger(moment, never) // it commits, and polls again
	b.checks.armed.Store(name, true)
	b.input.SendToAllValid()
	isHandled := b.handledSoFar()
	b.linger(b.timeouts.Short, func() bool {
		_, isArmed := b.checks.armed.Load(name)
		return !isArmed || isHandled()
	})
	b.linger(moment, never) // its other goroutines receive their input too
	_, isUnused := b.checks.armed.LoadAndDelete(name)
	return !isUnused
}
