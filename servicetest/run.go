package servicetest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search"
	"github.com/fakekafka/fakekafka/internal/search/inject"
)

// Run tests a service in these subtests, each on its own cluster:
//
//	Backlog         enough input to fill batches waits for the start
//	Trickle         single records arrive, so timers must flush and commit
//	ScaleOut        a second instance joins a working group
//	RollingRestart  two instances stop with work in progress, and are replaced
//	Zombie          an instance is paused until it expires, and resumes
//	BrokerRestart   connections are refused for 10 seconds
//	Faults          a search tries stalls, crashes, rejected writes and failed fetches
//
// In each, every input must get its result and be committed, and there must be no other output.
// A duplicate fails the first two subtests, and an error of an instance fails the first four.
//
// Run first sends a few records to measure the service's pace. If the first of them fails, Run reports
// that and skips the subtests. If Backlog or Trickle fails, it skips the unfinished ones among the rest.
//
// The subtests run concurrently. With Reset or Stored, they run one at a time, and any failure skips the
// remaining disturbances. Run returns when all have ended.
func Run(t *testing.T, s Service) {
	t.Helper()
	all, err := newSuite(s)
	if err != nil {
		t.Fatalf("servicetest: %v", err)
	}
	defer all.abort(nil)
	if err := all.probe(t); errors.As(err, new(*search.SkipError)) {
		t.Skip(err)
	} else if err != nil {
		t.Errorf("servicetest: %v", err)
		for _, sub := range subtests {
			t.Run(sub.name, func(t *testing.T) { t.Skip("the first record has failed") })
		}
		return
	}

	var wg sync.WaitGroup
	slots := make(chan struct{}, (all.parallel+1)/2) // a subtest has up to two instances
	for _, sub := range subtests {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			passed := t.Run(sub.name, func(t *testing.T) { all.run(t, sub) })
			// Each of the others would wait for the same bug, which can take minutes if they run in turn.
			if !passed && (sub.event == none || cap(slots) == 1) {
				all.abort(fmt.Errorf("%s has failed", sub.name))
			}
		})
	}
	wg.Wait()
	if all.laterFailure != nil && !t.Failed() { // otherwise a subtest has repeated it
		t.Errorf("servicetest: %v", all.laterFailure)
	}
}

// A suite is what the subtests of one Run share.
type suite struct {
	Service
	profile
	timeouts wait.Timeouts
	invalid  sync.Map // see verdict.Contract.Invalid

	laterFailure error // of the probe, after its first record

	aborted context.Context // ends when a disturbance could show nothing new
	abort   context.CancelCauseFunc
}

func newSuite(s Service) (*suite, error) {
	const defaultLimit = 12 * time.Second // it exceeds the usual timers of 5 and 10 s
	o, err := core.Collect(s.Options)
	if err := errors.Join(s.validate(), err); err != nil {
		return nil, err
	}
	short := defaultLimit
	if o.WaitLimitSet {
		short = o.WaitLimit
	}
	// By default, the long limit exceeds a session timeout of 45 s and a rebalance timeout of 60 s.
	all := &suite{Service: s, timeouts: wait.Timeouts{Short: short, Long: short + 5*min(short, defaultLimit)}}
	all.aborted, all.abort = context.WithCancelCause(context.Background())
	return all, nil
}

func (s *suite) run(t *testing.T, sub subtest) {
	aborted := s.aborted
	if sub.event == none {
		aborted = context.Background()
	}
	if aborted.Err() != nil {
		t.Skip(context.Cause(aborted))
	}
	if sub.event == searched {
		search.RequirePass(t, search.InTest(aborted, withFaults(s.searchOf(t, func(r *trial) {
			sub.play(r)
			r.finish()
		}))))
		return
	}
	ownData := core.Option(func(o *core.Options) (err error) {
		if storage := &o.Broker.Storage; storage.Path != "" {
			storage.Path, err = inject.CopyDataDir(t.TempDir(), storage.Path)
		}
		return err
	})
	r := s.newTrial(aborted, t, fakekafka.Start(t, append(s.options(sub.event), ownData)...))
	sub.play(r)
	r.finish()
}

func (s *suite) options(e event) []fakekafka.Option {
	rules := core.Set(func(o *core.Options) { o.NoProcessErrors, o.NoLockstep = e != incident, true })
	return append(slices.Clip(s.Options), fakekafka.WaitLimit(s.timeouts.Long), rules)
}

// searchOf returns a search that calls play in each run.
func (s *suite) searchOf(t *testing.T, play func(*trial)) search.Config {
	return search.Config{
		Name: t.Name(), TB: t, Options: s.options(searched), Parallel: s.parallel, ForService: true, Ordered: s.Ordered,
		RunTimeout: time.Hour, // each wait has its own limit
		Test:       func(t testing.TB, k *fakekafka.Cluster) { play(s.newTrial(t.Context(), t, k)) },
	}
}
