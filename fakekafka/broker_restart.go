package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// RestartAfter stops the broker, refuses connections for d, and starts it again. It returns when the
// broker is running. d passes on the clients' clock, which is virtual in a bubble or with the build
// tag faketime. [Cluster.FastForward] does not shorten it, but the end of the test does. If the broker
// cannot listen again, it remains stopped.
//
// A process that restarts while its coordinator is down leaves its members and transactions behind.
// Unlike Start, RestartAfter ends them by the rules of [App.Restart].
func (b *BrokerHandle) RestartAfter(d time.Duration) error {
	k := b.k
	k.helper.Helper()
	cluster, call := k.embedded(), fmt.Sprintf("RestartAfter(%s) of broker %d", d, b.id)
	if d < 0 {
		return k.reportError(call, errors.New("the duration must be at least 0"))
	}
	report := func(err error) error {
		k.helper.Helper()
		if err != nil && k.hasFaults() { // the search may have removed the broker, or moved and started it
			k.tb.Logf("fakekafka: %s: %v", call, err)
			err = nil
		}
		return k.reportError(call, err)
	}
	test, end := context.WithCancel(k.core.TestContext(nil))
	defer end()
	if k.tb != nil { // on another goroutine, the call must not outlast its test
		returned := make(chan struct{})
		defer close(returned)
		k.tb.Cleanup(func() { end(); <-returned })
	}
	if err := report(cluster.BeginOutage(int32(b.id))); err != nil {
		return err
	}
	select {
	case <-time.After(d):
	case <-test.Done():
	case <-cluster.Runner.Done():
	}
	err := cluster.EndOutage(int32(b.id))
	if closed := cluster.Runner.CheckOpen(); closed != nil { // a deferred Close is no failure
		return fmt.Errorf("fakekafka: %s: %w", call, closed)
	}
	return report(err)
}
