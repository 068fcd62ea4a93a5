package servicetest

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// The broker's delays give no work in progress to a service that writes only to a store. The
// workloads of this file hold one of its calls instead, while more input waits behind it.

// reactionTime is how long a call stays held after its instance has learned of an event.
const reactionTime = time.Second / 2

// withHeldCalls plays an event once for each of the first different calls that follow an input. The
// event must call release.
func (b *testbed) withHeldCalls(format string, event func(release func())) {
	const maxCalls, fetchTime = 3, time.Second / 5
	b.startWorking("a")
	b.disturb()
	// Each round has three waves of input, so a slow service gets fewer rounds.
	rounds := min(max(int(2*time.Second/max(b.profile.round(), 1)), 1), maxCalls)
	for skips := range rounds {
		hold, release := b.calls.holdNext("a", skips)
		b.t.Cleanup(release)
		b.sendOne()
		isHandled := b.handledSoFar()
		b.await(func() bool { return hold.isHeld() || isHandled() })
		if !hold.isHeld() {
			release()
			if skips == 0 {
				b.t.Log("servicetest: cannot check a call in progress, because an input got its result without a call")
			}
			return
		}
		b.event(format, hold.name)
		b.input.SendBehind()
		b.linger(fetchTime, never)
		event(release)
	}
}

func stopDuringCall(b *testbed) {
	b.withHeldCalls(`instance "a" was told to stop during its call %.100q, with more input waiting, and was then started again`, func(release func()) {
		defer time.AfterFunc(reactionTime, release).Stop()
		b.end("a")
		b.restart("a")
		b.settle("a")
	})
}

func rebalanceDuringCall(b *testbed) {
	const heartbeat = 6 * time.Second // it exceeds the default intervals of both protocols
	b.withHeldCalls(`instance "b" had joined during the call %.100q of "a", with more input waiting`, func(release func()) {
		since := b.k.Now()
		isNews := func(e fakekafka.Event) bool { return !e.At.Before(since) && showsRebalance(e) }
		b.restart("b")
		b.linger(b.profile.startup+heartbeat, func() bool { return slices.ContainsFunc(b.g.History(), isNews) })
		b.linger(reactionTime, never)
		release()
		b.settle("a", "b")
		b.end("b")
		b.apps["b"].Process().Expire() // a static member would keep its partitions
		b.settle("a")
	})
}

// showsRebalance reports whether an event tells instance "a" of a rebalance.
func showsRebalance(e fakekafka.Event) bool {
	return e.ClientID == "a" && (e.Kind == groups.EventToldToRebalance || e.Kind == groups.EventToldToRevoke || e.Kind == groups.EventRejoined)
}
