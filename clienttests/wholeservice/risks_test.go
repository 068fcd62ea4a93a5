//go:build long

package wholeservice

import (
	"context"
	"maps"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

const (
	undoesCommit    = `instance "[ab]" has undone its own commit of in-\d.*\n.*cause: .* moved it back to `
	keepsCommitting = `instance "a" keeps committing old offsets of in-\d after it has lost that partition.*\n.*cause: .* moved it back to `
	acceptsRepeats  = `add "CleanStop" to Service.Skip`
	missesRebalance = `a member of instance "a" has missed a rebalance because of `
)

// riskRuns have harmful commits and missed rebalances, each beside a correct service that resembles them.
var riskRuns = []run{
	{name: "commits in order", only: "Backlog|ScaleOut|RollingRestart|Idle", change: committer{}.replace, not: `late commit`},
	{name: "commits out of order", only: "Backlog", fails: true, change: committer{swapsCommits: true}.replace,
		want: []string{undoesCommit, `one at a time`, acceptsRepeats}},
	{name: "commits out of order, and accepts that", only: "Backlog", change: func(t *testing.T, s *servicetest.Service) {
		committer{swapsCommits: true}.replace(t, s)
		s.Skip = []string{"CleanStop"}
	}},
	{name: "accepts commits out of order, but ends behind", only: "Backlog", fails: true, want: []string{`is not committed`},
		change: func(t *testing.T, s *servicetest.Service) {
			committer{reversesCommits: true}.replace(t, s)
			s.Skip = []string{"CleanStop"}
		}},
	{name: "undoes its commit at a revocation", only: "RollingRestart", fails: true, change: committer{endsOneShort: true}.replace,
		want: []string{undoesCommit}},
	{name: "resends a commit after a failure of its coordinator, as librdkafka does", only: short, want: []string{`risk: a late commit`},
		change: func(t *testing.T, s *servicetest.Service) {
			committer{resendsFailed: true}.replace(t, s)
			s.Churn, s.Skip = true, []string{"ScaleOut", "Zombie", "BrokenWrites"} // no rebalance excuses it
		}},
	{name: "resends a commit that no client would", only: "Idle", fails: true, change: committer{resendsFailed: true}.replace,
		want: []string{undoesCommit}},

	{name: "forgets the offsets of its former partitions", only: "ScaleOut|Idle", change: committer{timer: 5 * time.Second}.replace, not: `late commit`},
	{name: "commits its former partitions with each batch", only: "ScaleOut", fails: true, change: committer{keepsRevoked: true}.replace,
		want: []string{keepsCommitting, `forget its offset`, acceptsRepeats}},
	{name: "commits its former partitions on a timer", only: "ScaleOut", fails: true,
		change: committer{keepsRevoked: true, timer: 5 * time.Second}.replace, want: []string{keepsCommitting}},
	{name: "commits its former partitions on a timer, and each batch", only: "Idle", fails: true,
		change: committer{keepsRevoked: true, timer: 5 * time.Second, alsoEachBatch: true}.replace, want: []string{keepsCommitting}},

	{name: "blocks a rebalance for a short batch", only: "BusyJoin", change: blocker{batch: 50, backoff: time.Second}.replace, not: `expired`},
	{name: "blocks a rebalance for a long batch", only: "BusyJoin", fails: true, change: blocker{batch: 1000, backoff: time.Second}.replace,
		want: []string{missesRebalance + `slow writes and calls`, `cause: .*rebalance timeout`, `take fewer records`, `add "BusyJoin" to Service.Skip`}},
	{name: "blocks a rebalance long after a failure", only: "BusyJoin", fails: true, change: blocker{batch: 50, backoff: time.Minute}.replace,
		want: []string{missesRebalance + `failing calls`}},
}

// A committer is a relay that keeps its offsets itself. Its zero value is correct, and commits each batch.
type committer struct {
	timer         time.Duration // it commits at this interval instead
	alsoEachBatch bool          // beside the timer
	resendsFailed bool          // a failed commit, after the next one

	// The bugs.
	swapsCommits    bool // the commit of a batch's first record follows that of its last
	reversesCommits bool // and no later commit restores the offset
	endsOneShort    bool // its commit at a revocation has the offset of the last record
	keepsRevoked    bool // the offsets of its former partitions
}

func (c committer) replace(t *testing.T, s *servicetest.Service) { withFunction(c.run)(t, s) }

type offsets map[int32]kgo.EpochOffset

func (o offsets) commit(ctx context.Context, cl *kgo.Client) (err error) {
	if len(o) == 0 {
		return nil
	}
	all := map[string]map[int32]kgo.EpochOffset{"in": maps.Clone(o)}
	cl.CommitOffsetsSync(ctx, all, func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, resp *kmsg.OffsetCommitResponse, failure error) {
		if err = failure; err == nil && len(resp.Topics) > 0 {
			err = kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
		}
	})
	return err
}

func (c committer) run(ctx context.Context, p *fakekafka.Process) error {
	var mu sync.Mutex
	finished, failed := offsets{}, offsets{}
	commit := func(cl *kgo.Client) {
		if finished.commit(p.Context(), cl) != nil {
			failed = maps.Clone(finished)
		} else if c.resendsFailed {
			_ = failed.commit(p.Context(), cl)
			_ = finished.commit(p.Context(), cl)
			clear(failed)
		}
	}
	forget := func(_ context.Context, _ *kgo.Client, gone map[string][]int32) {
		mu.Lock()
		defer mu.Unlock()
		for _, partition := range gone["in"] {
			delete(failed, partition)
			if !c.keepsRevoked {
				delete(finished, partition)
			}
		}
	}
	onRevoked := func(ctx context.Context, cl *kgo.Client, revoked map[string][]int32) {
		mu.Lock()
		last := maps.Clone(finished)
		for _, partition := range revoked["in"] {
			if o, ok := last[partition]; ok && c.endsOneShort {
				last[partition] = kgo.EpochOffset{Epoch: o.Epoch, Offset: o.Offset - 1}
			}
		}
		_ = last.commit(p.Context(), cl)
		mu.Unlock()
		forget(ctx, cl, revoked)
	}
	cl, err := kgo.NewClient(append(relay{}.options(p, nil), kgo.BlockRebalanceOnPoll(), kgo.RequestRetries(0),
		kgo.OnPartitionsRevoked(onRevoked), kgo.OnPartitionsLost(forget))...)
	if err != nil {
		return err
	}
	defer cl.CloseAllowingRebalance()
	go func() {
		for ; c.timer > 0 && ctx.Err() == nil; pause(ctx, c.timer) {
			mu.Lock()
			commit(cl)
			mu.Unlock()
		}
	}()
	for ; ctx.Err() == nil; cl.AllowRebalance() {
		records := cl.PollFetches(ctx).Records()
		if err := (relay{}).write(p, cl, records); err != nil {
			return err
		}
		mu.Lock()
		for _, r := range records {
			finished[r.Partition] = kgo.EpochOffset{Epoch: r.LeaderEpoch, Offset: r.Offset + 1}
		}
		if c.swapsCommits && len(records) > 100 {
			commit(cl)
			_ = cl.CommitRecords(p.Context(), records[0])
		}
		if c.alsoEachBatch {
			_ = cl.CommitRecords(p.Context(), records...)
		}
		if c.timer == 0 {
			commit(cl)
		}
		if c.reversesCommits && len(records) > 1 {
			_ = cl.CommitRecords(p.Context(), records[0])
		}
		mu.Unlock()
	}
	return nil
}

// A blocker is a relay that makes a call for each record, and delays a rebalance until its batch is finished.
type blocker struct {
	batch   int
	backoff time.Duration // after a failed call
}

func (b blocker) replace(t *testing.T, s *servicetest.Service) { withFunction(b.run)(t, s) }

func (b blocker) run(ctx context.Context, p *fakekafka.Process) error {
	cl, err := kgo.NewClient(append(relay{}.options(p, nil), kgo.BlockRebalanceOnPoll(), kgo.Balancers(kgo.RangeBalancer()),
		kgo.RebalanceTimeout(15*time.Second))...)
	if err != nil {
		return err
	}
	defer cl.CloseAllowingRebalance()
	for ; ctx.Err() == nil; cl.AllowRebalance() {
		records := cl.PollRecords(ctx, b.batch).Records()
		for range records {
			for (worker{}).call(p) != nil && p.Context().Err() == nil {
				pause(p.Context(), b.backoff)
			}
		}
		if err := (relay{}).write(p, cl, records); err != nil {
			return err
		}
		_ = cl.CommitRecords(p.Context(), records...) // the next commit makes up for a failure
	}
	return nil
}
