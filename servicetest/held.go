package servicetest

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// The broker's delays give no work in progress to a service that writes only to a store. The
// workloads of this file hold one of its calls instead, while more input waits behind it.

const (
	// reactionTime is how long a call stays held after its instance has learned of an event.
	reactionTime = time.Second / 2
	// fetchTime lets a client fetch new input.
	fetchTime = time.Second / 5
)

// heldRounds returns how many different calls a run holds. Each takes three waves of input, so a slow
// service gets fewer.
func (p *profile) heldRounds(most int) int {
	return min(max(int(2*time.Second/max(p.round(), 1)), 1), most)
}

// holdCall sends an input, holds one of the calls that follow it, and sends more input. Each round
// takes a later call. It returns nil if there is none. The event may take the time d.
func (b *testbed) holdCall(round int, d time.Duration) *callHold {
	const margin = 2 * time.Second
	hold := b.calls.holdNext("a", round, d+margin)
	b.t.Cleanup(hold.release)
	sendBehind := b.input.SendAhead()
	isHandled := b.handledSoFar()
	concurrent.ClosedWithin(hold.held, fetchTime) // a step could block in Stored as the hold begins
	b.await(func() bool { return hold.isHeld() || isHandled() })
	if !hold.isHeld() {
		hold.release()
		if round == 0 {
			b.t.Log("servicetest: cannot check a call in progress, because an input got its result without a call")
		}
		return nil
	}
	if len(b.past) == 0 { // a round of Churn remains the event
		b.event("the call %.100q of instance \"a\" was held, with more input waiting", hold.name)
	}
	sendBehind()
	b.linger(fetchTime, never)
	return hold
}

func stopDuringCall(b *testbed) {
	b.startWorking("a")
	b.disturb()
	for round := range b.profile.heldRounds(3) {
		hold := b.holdCall(round, reactionTime)
		if hold == nil {
			return
		}
		b.event(`instance "a" was told to stop during its call %.100q, with more input waiting, and was then started again`, hold.name)
		time.AfterFunc(reactionTime, hold.release)
		b.end("a")
		b.restart("a")
		b.settle("a")
	}
}

func rebalanceDuringCall(b *testbed) {
	b.startWorking("a")
	b.disturb()
	for round := range b.profile.heldRounds(2) {
		if round > 0 {
			b.end("b")
			b.apps["b"].Process().Expire() // a static member would keep its partitions
			b.settle("a")
		}
		hold := b.holdCall(round, b.profile.startup+heartbeatTime)
		if hold == nil {
			return
		}
		b.event(`instance "b" had joined during the call %.100q of "a", with more input waiting`, hold.name)
		b.startPeer()
		b.linger(reactionTime, never)
		hold.release()
		b.settle("a", "b")
	}
}
