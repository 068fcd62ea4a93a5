package fakekafka

import (
	"context"
	"fmt"
	"strings"
	"testing"
)

// awaitDrained is like await, but check counts only once the brokers have processed what clients
// wrote before the call. A producer with acks=0 returns while its request is still in the socket.
func (k *Cluster) awaitDrained(ctx context.Context, wanted string, check func() (ok bool, saw string)) error {
	if k.IsReal() { // its sockets are out of sight
		return k.await(ctx, wanted, check)
	}
	drain := k.embedded().Servers.StartDrain()
	return k.await(ctx, wanted, func() (bool, string) {
		pending := drain.Pending() // first, so that check sees the effects of what has drained
		ok, saw := check()
		if ok && len(pending) > 0 {
			return false, strings.Join(pending, "; ")
		}
		return ok, saw
	})
}

// drain waits until the brokers have processed what clients have written, except for requests that
// the test holds, pauses or delays. It fails the test if that takes longer than WaitLimit.
func (k *Cluster) drain(tb testing.TB) {
	tb.Helper()
	k.within(tb, func(ctx context.Context) error {
		err := k.b.AwaitDrain(ctx)
		if err != nil {
			return fmt.Errorf("fakekafka: %w", err)
		}
		return nil
	})
}
