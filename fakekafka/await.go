package fakekafka

import (
	"context"
	"fmt"
	"testing"

	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// await is the body of an Await method. It calls the context form within the limit, and fails the test
// if that returns an error. group is the group that the wait is about, or "".
func (k *Cluster) await(tb testing.TB, group string, contextForm func(context.Context) error) {
	tb.Helper()
	k.awaitAbout(tb, wait.Subject{Group: group}, contextForm)
}

// awaitAbout is await for any subject.
func (k *Cluster) awaitAbout(tb testing.TB, about wait.Subject, contextForm func(context.Context) error) {
	tb.Helper()
	k.releaseBeforeCleanups()
	ctx, cancel := k.waits.Limit(tb, about)
	defer cancel()
	if err := contextForm(ctx); err != nil {
		_ = err.Error() // this finds the goroutines, which beforeFatal may unblock
		k.beforeFatal(tb)
		fatalIfError(tb, err)
	}
	k.waits.AwaitUndisturbed(ctx)
}

// await is Cluster.await for a wait for the group.
func (g *Group) await(tb testing.TB, contextForm func(context.Context) error) {
	tb.Helper()
	g.k.await(tb, g.id, contextForm)
}

// until waits until check, which runs on the control loop, reports ok.
func (k *Cluster) until(ctx context.Context, wanted string, check func() (ok bool, got string)) error {
	return k.waits.Until(ctx, wait.Spec{Wanted: wanted, Check: wait.Condition(check)})
}

// checkNow runs check once on the control loop, and returns an error unless it reports ok.
func (k *Cluster) checkNow(wanted string, check func() (ok bool, got string)) error {
	var ok bool
	var got string
	k.core.Backend.Look(func() { ok, got = check() })
	if err := k.core.Backend.Err(); err != nil {
		return fmt.Errorf("wanted %s: %w", display.OneLine(wanted), err)
	}
	if !ok {
		return fmt.Errorf("wanted %s; got: %s", display.OneLine(wanted), got)
	}
	return nil
}
