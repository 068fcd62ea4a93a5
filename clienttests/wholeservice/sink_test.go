//go:build long

package wholeservice

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

// A sink looks up each batch of "in", and then stores it with a second call. Its zero value is correct.
type sink struct {
	dropsAtStop, dropsAtRevoke bool // the batch whose call was canceled
	retries, ignoresStop       bool // a failed lookup, and also after the stop
	repeatsInB                 bool // instance b stores input 0 again
}

type table struct {
	mu   sync.Mutex
	rows map[string]int
}

func (d *table) add(value string, n int) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.rows[value] += n
	return d.rows[value]
}

// replace makes s describe the sink.
func (c sink) replace(_ *testing.T, s *servicetest.Service) {
	s.Out, s.Output, s.DeadLetter, s.Ordered, s.ExactlyOnce = "", nil, "", false, c.repeatsInB
	s.Setup = func(t testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
		t.Cleanup(func() { t.Log("failed:", t.Failed()) })
		d := &table{rows: map[string]int{}}
		s.Stored = func(_ testing.TB, _ *fakekafka.Cluster, i int) (int, int) { return d.add(fmt.Sprint(i), 0), 1 }
		s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error { return c.run(ctx, p, d) })
		}
	}
}

func (c sink) strictly(t *testing.T, s *servicetest.Service) {
	c.replace(t, s)
	s.Strict = true
}

func (c sink) run(ctx context.Context, p *fakekafka.Process, d *table) error {
	if c.repeatsInB && p.Name() == "b" {
		d.add("0", 1)
	}
	var cancelBatch atomic.Value
	cl, err := kgo.NewClient(kgo.SeedBrokers(p.Addrs()...), kgo.ConsumerGroup("relay"), kgo.ConsumeTopics("in"), kgo.WithContext(p.Context()),
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(), kgo.OnPartitionsCallbackBlocked(func(context.Context, *kgo.Client) {
			if cancel, ok := cancelBatch.Load().(context.CancelFunc); ok && c.dropsAtRevoke {
				cancel()
			}
		}))
	if err != nil {
		return err
	}
	defer cl.CloseAllowingRebalance()
	for ctx.Err() == nil {
		records := cl.PollFetches(ctx).Records()
		batch, cancel := context.WithCancel(ctx)
		cancelBatch.Store(cancel)
		err := c.store(batch, p, cl, d, records)
		cancel()
		if err != nil && (c.dropsAtStop || c.dropsAtRevoke) {
			var onlyBuffered context.Context
			err = c.store(p.Context(), p, cl, d, cl.PollFetches(onlyBuffered).Records())
		}
		if err != nil {
			return err
		}
		cl.AllowRebalance()
	}
	return nil
}

func (c sink) store(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, d *table, records []*kgo.Record) error {
	if len(records) == 0 {
		return nil
	}
	d.mu.Lock() // Stored needs this lock too
	err := p.Step("lookup", func() error { return nil })
	d.mu.Unlock()
	retrying := ctx
	if c.ignoresStop {
		retrying = p.Context()
	}
	for c.retries && err != nil && retrying.Err() == nil {
		pause(retrying, time.Second)
		err = p.Step("lookup", func() error { return nil })
	}
	if err != nil {
		return err
	}
	if ctx.Err() != nil { // only the cancellation of a call in progress shows the bugs
		ctx = p.Context()
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://api.invalid/rows", nil)
	if err != nil {
		return err
	}
	resp, err := external.RoundTripper(p, "api", respondsOK{}).RoundTrip(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	for _, r := range records {
		d.add(string(r.Value), 1)
	}
	_ = cl.CommitRecords(p.Context(), records...) // the next owner makes up for a failure
	return nil
}
