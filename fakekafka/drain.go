package fakekafka

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"
)

// awaitDrained is like await, but check counts only once the brokers have processed what clients
// wrote before the call. A producer with acks=0 returns while its request is still in the socket.
//
// check may leave out a description that is expensive, unless explain is set.
func (k *Cluster) awaitDrained(ctx context.Context, wanted string, check func(explain bool) (ok bool, got string)) error {
	unprocessed := func() []string { return nil } // a real cluster's sockets cannot be inspected
	if !k.IsReal() {
		unprocessed = k.embedded().Servers.StartDrain().Pending
	}
	var ok bool
	var got string
	evaluate := func(explain bool) bool {
		pending := unprocessed() // first, so that check sees the effects of what has drained
		if ok, got = check(explain); ok && len(pending) > 0 {
			ok, got = false, strings.Join(pending, "; ")
		}
		return ok
	}
	defer k.waits.Begin(ctx)()
	began := time.Now()
	err := k.core.Backend.Await(ctx, func() bool { return !k.waits.Disturbed() && evaluate(false) })
	if err == nil {
		return nil
	}
	if ctx.Err() != nil && k.core.Backend.CheckOpen() == nil {
		// Check once more to get the full description. The condition may hold by now.
		k.core.Backend.Look(func() { evaluate(true) })
		if ok && k.core.Backend.Err() == nil {
			return nil
		}
	}
	return k.waitFailed(err, began, wanted, got)
}

// drain waits until the brokers have processed what clients have written, except for requests that
// the test holds, pauses or delays. It fails the test if that takes longer than WaitLimit.
func (k *Cluster) drain(tb testing.TB) {
	tb.Helper()
	k.await(tb, "", func(ctx context.Context) error {
		err := k.waits.Run(ctx, func() error { return k.core.Backend.AwaitDrain(ctx) })
		if err != nil {
			return fmt.Errorf("fakekafka: %w", err)
		}
		return nil
	})
}
