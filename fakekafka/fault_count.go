package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"testing"
)

// Count returns the number of requests that the rule has acted on. It never goes down.
func (f *FaultRule) Count() int {
	f.k.catchUp()
	return f.rule.Acted()
}

// Counted waits until [FaultRule.Count] is at least n or ctx ends. A request counts before it is
// handled, so its hook may still be running and its response may not have been sent. Fail, FailReply
// and LoseReply count a request only when it has passed all later rules, such as a Hold or a Delay.
func (f *FaultRule) Counted(ctx context.Context, n int) error {
	what := fmt.Sprintf("%s to act on %s", f.name, count(n, "request"))
	if err := f.checkCount(n); err != nil {
		return fmt.Errorf("fakekafka: wanted %s: %w", what, err)
	}
	err := f.k.until(ctx, what, func() (bool, string) {
		have := f.Count()
		return have >= n, fmt.Sprint(have)
	})
	if err != nil {
		return f.k.explainRule(f.rule, err)
	}
	return nil
}

// checkCount returns an error if the rule's count can never be n.
func (f *FaultRule) checkCount(n int) error {
	switch {
	case f.err != nil:
		return f.err
	case !f.added:
		return errors.New("the rule has no action")
	case n < 0:
		return errors.New("must be at least 0")
	case f.rule.Times > 0 && n > f.rule.Times:
		return fmt.Errorf(f.k.pick("Times(%d) limits it to fewer", "times=%d limits it to fewer"), f.rule.Times)
	}
	return nil
}

// AwaitCount waits until the rule has acted on at least n requests; see [FaultRule.Counted].
func (f *FaultRule) AwaitCount(tb testing.TB, n int) {
	tb.Helper()
	f.k.await(tb, "", func(ctx context.Context) error { return f.Counted(ctx, n) })
}
