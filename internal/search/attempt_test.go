package search

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/search/capture"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

func TestRetry(t *testing.T) {
	faults := schedule.Schedule{{Kind: schedule.Stall}}
	failure := &capture.Message{Site: "a_test.go:1"}
	ended := func(r inject.Result) result { return result{Result: r} }
	passed, missed := ended(inject.Result{Fired: faults}), ended(inject.Result{})
	gaveUp := ended(inject.Result{Fired: faults, Failure: &capture.Message{HeldFor: 4 * time.Second}})
	expired := ended(inject.Result{Fired: faults, Failure: failure, Wait: inject.Expired})
	expiredEarly := expired
	expiredEarly.limits.Wait = time.Second
	short := attempt{effort: plan.Effort{Wait: time.Second}}

	for name, c := range map[string]struct {
		attempt attempt
		result  result
		stuck   []string
		want    *attempt // nil if the result is final
	}{
		"passed":                         {attempt: attempt{retries: 1}, result: passed},
		"failed":                         {attempt: attempt{retries: 1}, result: expired},
		"cut":                            {attempt: attempt{retries: 1}, result: ended(inject.Result{Ending: inject.Cut})},
		"killed on Windows":              {attempt: attempt{retries: 1}, result: ended(inject.Result{Ending: inject.Killed, Fired: faults})},
		"not fired":                      {attempt: attempt{retries: 2}, result: missed, want: &attempt{retries: 1, effort: plan.Effort{AnyInstance: true}}},
		"not fired in the last run":      {result: missed},
		"not fired in real time":         {attempt: attempt{retries: 1, realTime: true}, result: missed, want: &attempt{effort: plan.Effort{AnyInstance: true}}},
		"frozen":                         {attempt: attempt{exact: true}, result: ended(inject.Result{Ending: inject.Frozen}), want: &attempt{exact: true, realTime: true}},
		"known failure, short wait":      {attempt: short, result: expiredEarly, stuck: []string{failure.Site}},
		"new failure, short wait":        {attempt: short, result: expiredEarly, stuck: []string{"b_test.go:1"}, want: &attempt{}},
		"replay with a short wait":       {attempt: attempt{exact: true}, result: expiredEarly},
		"the test gave up":               {result: gaveUp, want: &attempt{shortened: true, effort: plan.Effort{Hold: time.Second}}},
		"the test gave up a second time": {attempt: attempt{shortened: true}, result: gaveUp},
	} {
		t.Run(name, func(t *testing.T) {
			c.attempt.faults = faults
			next, again := c.attempt.retry(c.result, c.stuck)
			require.Equal(t, c.want != nil, again)
			if again {
				c.want.faults = faults
				require.Equal(t, *c.want, next)
			}
		})
	}
}
