//go:build long

package search

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// billing charges three customers. Their calls arrive in another order in each run, and the job
// ignores an error for ann.
type billing struct {
	runs       int
	stamp      func(run int) int // is part of each request
	sequential bool

	mu      sync.Mutex
	charged []string
}

func (b *billing) RoundTrip(req *http.Request) (*http.Response, error) {
	defer req.Body.Close()
	body, err := io.ReadAll(req.Body)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.charged = append(b.charged, string(body[:3]))
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, err
}

func (b *billing) job(_ context.Context, p *fakekafka.Process) error {
	client := http.Client{Transport: external.RoundTripper(p, "pay", b)}
	customers, stamp := []string{"ann", "bob", "eve"}, 0
	if b.stamp != nil {
		stamp = b.stamp(b.runs)
	}
	charge := func(i int) error {
		if !b.sequential {
			time.Sleep(time.Duration((i+2*b.runs)%3) * time.Second)
		}
		for {
			resp, err := client.Post("http://pay/charges", "text/plain", strings.NewReader(fmt.Sprint(customers[i], stamp)))
			if err == nil {
				return resp.Body.Close()
			} else if customers[i] == "ann" {
				return nil
			}
		}
	}
	if !b.sequential {
		return concurrently([]int{0, 1, 2}, charge)
	}
	for i := range customers {
		_ = charge(i)
	}
	return nil
}

func (b *billing) scenario() explore.Scenario {
	return explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork()},
		Faults:  []explore.Kind{explore.DropConnection}, MaxFaults: 1, MaxFailures: 1,
		Filter: func(f explore.Fault) bool { return f.Step.Resource == "pay POST /charges" },
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			b.runs++
			b.charged = nil
			k.Go("job", b.job).AwaitExit(t)
			require.Len(t, b.charged, 3)
		},
	}
}

func TestReplayHitsTheSameOfConcurrentCalls(t *testing.T) {
	b := &billing{runs: 1}
	r := explore.Search(t, b.scenario())
	require.Len(t, r.Failures, 1, r)
	require.True(t, r.Failures[0].Confirmed, r)
	schedule := r.Failures[0].Schedule
	require.Regexp(t, `^drop-connection:job/External/pay\+POST\+%2Fcharges#\d@[0-9a-f]{6}$`, schedule.String())
	require.Contains(t, r.String(), `explore.Replay(t, scenario, "`+schedule.String()+`")`)
	parsed, err := explore.ParseSchedule(schedule.String())
	require.NoError(t, err)
	require.Equal(t, schedule, parsed)

	failures := func(schedule string) (n int) {
		t.Setenv("FAKEKAFKA_REPLAY", schedule)
		for first := range 3 {
			b.runs = first
			r := explore.Search(t, b.scenario())
			require.Empty(t, r.NotFired, r)
			n += len(r.Failures)
		}
		return n
	}
	byOrder, _, _ := strings.Cut(schedule.String(), "@")
	require.Equal(t, 3, failures(schedule.String()))
	require.Equal(t, 1, failures(byOrder))
	require.Equal(t, 1, failures(byOrder+"@123456"), "no call has that content")

	// The content is still the same in the run without faults, but not in the next one.
	b.stamp = func(run int) int { return max(0, run-1) }
	t.Setenv("FAKEKAFKA_REPLAY", schedule.String())
	b.runs = 0
	require.Empty(t, explore.Search(t, b.scenario()).NotFired)
}

func TestScheduleHasNoContentThatItCannotUse(t *testing.T) {
	t.Parallel()
	for name, b := range map[string]*billing{
		"the calls have an order": {sequential: true},
		"the content varies":      {runs: 1, stamp: func(run int) int { return run }},
	} {
		r := explore.Search(t, b.scenario())
		require.NotEmpty(t, r.Failures, name)
		require.Empty(t, r.NotFired, name)
		require.NotContains(t, r.Failures[0].Schedule.String(), "@", name)
	}
}
