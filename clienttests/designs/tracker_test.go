//go:build long

package designs

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A tracker has the offsets that a member of franz-go commits later.
type tracker struct {
	instance

	mu     sync.Mutex            // also orders the commits
	latest map[int32]*kgo.Record // of each partition, with TracksOffsets
	failed []*kgo.Record
}

// start runs the commit timer. Call stop before the client is closed.
func (t *tracker) start(cl *kgo.Client) (stop func()) {
	ctx, cancel := context.WithCancel(t.stop)
	var timer sync.WaitGroup
	timer.Go(func() {
		for t.TracksOffsets && pause(ctx, t.Interval) {
			t.commit(cl)
		}
	})
	return func() {
		cancel()
		timer.Wait()
		if t.Loss == flushesOldCommit && len(t.failed) > 0 {
			_ = cl.CommitRecords(t.grace, t.failed...)
		}
	}
}

func (t *tracker) mark(records []*kgo.Record) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, r := range records {
		t.latest[r.Partition] = r
	}
}

func (t *tracker) commit(cl *kgo.Client) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.latest) > 0 {
		_ = cl.CommitRecords(t.grace, slices.Collect(maps.Values(t.latest))...) // the next tick repeats it
	}
}

func (t *tracker) revoke(ctx context.Context, cl *kgo.Client, revoked map[string][]int32) {
	t.commit(cl)
	t.forget(ctx, cl, revoked)
}

func (t *tracker) forget(_ context.Context, _ *kgo.Client, lost map[string][]int32) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.Loss != keepsRevoked {
		maps.DeleteFunc(t.latest, func(partition int32, _ *kgo.Record) bool { return slices.Contains(lost[in], partition) })
	}
}

// noteFailure gets the records of a commit that the broker has rejected. A correct design ignores them.
func (t *tracker) noteFailure(cl *kgo.Client, records []*kgo.Record) {
	t.failed = records
	if t.Loss == retriesOldCommit {
		time.AfterFunc(3*time.Second, func() { _ = cl.CommitRecords(t.stop, records...) })
	}
}
