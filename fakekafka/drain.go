package fakekafka

import (
	"context"
	"testing"
)

// drain waits until the brokers have processed what clients have written, except for requests that
// a test holds, pauses or delays, or that a hook of another scope blocks. It fails the test if that
// takes longer than WaitLimit.
func (k *Cluster) drain(tb testing.TB) {
	tb.Helper()
	k.await(tb, "", func(ctx context.Context) error { return k.explain(k.waits.Drained(ctx)) })
}
