package fakekafka

import (
	"testing"

	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
)

// Bubble runs test in virtual time: in a testing/synctest bubble, with a cluster that is started
// there with opts and [InMemoryNetwork]. Sleeps, timeouts and heartbeat intervals take no real
// time. The clock starts at midnight UTC on 2000-01-01.
//
// Create clients inside test, connect them through [Cluster.DialContext], and close them with defer
// or t.Cleanup. Use only the t that test receives; as in any bubble, it has no Run or Parallel.
//
// Virtual time stops while a goroutine waits for a mutex, a real socket or a channel from outside
// the bubble. If nothing in the bubble runs for several seconds, Bubble fails the test, names the
// call that blocks, and says what to do. It also fails the test if goroutines remain at the end.
// Other tests continue. On a real cluster the test is skipped. See docs/time.md.
func Bubble(t *testing.T, test func(t *testing.T, k *Cluster), opts ...Option) {
	t.Helper()
	switch {
	case test == nil:
		t.Fatal("fakekafka: Bubble: the test function is nil")
	case bubble.Active():
		t.Fatal("fakekafka: Bubble: the test is already in a synctest bubble; remove synctest.Test, or call Start with InMemoryNetwork()")
	}
	opts = append(opts[:len(opts):len(opts)], InMemoryNetwork())
	var faults concurrent.Pointer[fault.Injector]
	bubble.Test(t, func(t *testing.T) {
		t.Helper()
		k := Start(t, opts...)
		concurrent.Store(&faults, k.embedded().Faults)
		test(t, k)
	}, func() []string {
		if in := concurrent.Load(&faults); in != nil {
			return in.Withholding()
		}
		return nil
	})
}
