package servicetest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// A suite is what the subtests of one Run share. The probe sets its fields. The subtests only read
// them, and add to the report.
type suite struct {
	t         *testing.T
	service   Service
	seeds     churnSeeds
	began     faketime.Mark
	realStart time.Time

	profile   profile
	known     knowledge
	timeouts  wait.Timeouts
	stopLimit time.Duration // in an outage
	clusters  chan struct{} // a semaphore, or nil if their number is not limited

	ctx     context.Context // ends shortly before the deadline of go test
	cancel  context.CancelFunc
	aborted context.Context // also ends when a disturbance could show nothing new
	abort   context.CancelCauseFunc
	aims    aims

	isCallerParallel func() bool
	processWide      atomic.Value // the name of the latest such method that the service has called

	mu     sync.Mutex
	report report.Report
	runs   tally
}

func newSuite(t *testing.T, service Service) (*suite, error) {
	const defaultLimit = 12 * time.Second // it exceeds the usual timers of 5 and 10 s
	o, err := core.Collect(service.Options)
	if err := errors.Join(service.validate(), err); err != nil {
		return nil, err
	}
	seeds, err := chooseSeeds(o.Broker.Seed)
	if err != nil {
		return nil, err
	}
	short := defaultLimit
	if o.WaitLimitSet {
		short = o.WaitLimit
	}
	s := &suite{
		t: t, service: service, seeds: seeds, began: faketime.NewMark(), realStart: faketime.RealNow(),
		// By default, the long limit exceeds a session timeout of 45 s and a rebalance timeout of 60 s.
		timeouts:         wait.Timeouts{Short: short, Long: short + 5*min(short, defaultLimit)},
		stopLimit:        max(defaultStopLimit, short),
		isCallerParallel: sync.OnceValue(func() bool { return isParallel(t) }),
	}
	s.ctx, s.cancel = search.BeforeDeadline(t)
	s.aborted, s.abort = context.WithCancelCause(s.ctx)
	s.aims.ctx, s.aims.cancel = context.WithCancelCause(s.aborted)
	return s, nil
}

// isParallel reports whether t or one of its parents has called Parallel. Only a panic shows that.
func isParallel(t *testing.T) (parallel bool) {
	defer func() { parallel = recover() != nil }()
	t.Setenv("PATH", os.Getenv("PATH"))
	return false
}

// allowProcessWide implements capture.Config.ProcessWide.
func (s *suite) allowProcessWide(method string) error {
	if s.isCallerParallel() {
		return fmt.Errorf("t.%s affects the whole process, but %s is parallel; remove t.Parallel, or pass the setting to the instance",
			method, s.t.Name())
	}
	s.processWide.Store(method)
	return nil
}

// admit waits until another cluster may start. Call its result when the cluster's cleanups have run.
func (s *suite) admit() (done func()) {
	if s.clusters == nil {
		return func() {}
	}
	s.clusters <- struct{}{}
	return func() { <-s.clusters }
}

func (s *suite) run(t *testing.T, sub subtest) {
	if why := s.whySkipped(sub); why != "" {
		t.Skip(why)
	}
	ctx := s.aborted
	if sub.role == baseline {
		ctx = s.ctx
	}
	var o outcome
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		t.Skip(context.Cause(ctx))
	case sub.runner == noCluster:
		o = s.checkAcks(t)
	case ctx.Err() != nil:
		o = outcome{problems: []*report.Problem{outOfTime()}, runs: s.runsOf(sub)}
	case sub.runner == searchClusters:
		o = s.search(ctx, t, sub)
	default:
		o = s.onCluster(ctx, t, sub, testing.Verbose())
		if o.has(verdict.OutOfTime) {
			o.runs = s.runsOf(sub)
		} else if s.holdsCalls(sub) && !o.hasEnded() {
			held := s.onCluster(ctx, t, *sub.withCall, testing.Verbose())
			adviseSkip(heldCallsName, held.problems...)
			o.add(held)
		}
	}
	if sub.isLong {
		adviseSkip(sub.name, slices.DeleteFunc(slices.Clone(o.problems), func(p *report.Problem) bool { return p.Kind == verdict.SlowStop })...)
	}
	if len(o.early) > 0 && !o.hasEnded() {
		o.add(s.aimCrash(t, sub, o.early))
	}
	s.print(t, sub, o)
	if o.skipped {
		t.SkipNow() // the log has the reason
	}
}

// print fails t with its problems, and skips the other disturbances if they would only repeat one.
func (s *suite) print(t *testing.T, sub subtest, o outcome) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.runs.add(o.runs)
	for _, risk := range o.risks {
		s.report.AddRisk(sub.name, risk)
	}
	slices.SortStableFunc(o.problems, func(a, b *report.Problem) int { return int(a.Kind - b.Kind) })
	var whole []string
	for _, p := range o.problems {
		mayBeDueToInput := sub.role == special && !p.Kind.AllowsMore() && p.Kind != verdict.OutOfTime
		if mayBeDueToInput && p.Signature == "" { // no other subtest has such input
			p.Signature = sub.name
		}
		mayLackAdvice := p.Cause == "" || p.Kind == verdict.Stuck
		if mayBeDueToInput && mayLackAdvice && sub.kafkaGoHint != "" && s.profile.requests.IsKafkaGo {
			p.Facts = slices.Concat([]string{sub.kafkaGoHint}, p.Facts)
		}
		if hint := s.began.Unpaced(); hint != "" {
			p.Facts = slices.Concat([]string{hint}, p.Facts)
		}
		if sub.isChurn {
			p.Replay = s.seeds.replay(t.Name())
		}
		text := "servicetest: " + s.report.Add(sub.name, p)
		if t == s.t {
			t.Error(strings.TrimSuffix(text, "\n"))
		} else { // Error would name a line of this package, because a subtest has no caller
			fmt.Fprint(t.Output(), text)
			t.Fail()
		}
		whole = append(whole, p.Headline+"\n"+p.Whole)

		if p.Kind == verdict.Lost { // the wait for the lease of an outbox would delay the report by minutes
			s.aims.cancel(fmt.Errorf("the aimed crash has no verdict, because %s has found a loss", sub.name))
		}
		// Subtests in turn could take minutes to find the same loss again.
		isInTurn := s.profile.instances == 1 && sub.role != special
		isFinal := p.Kind.IsConclusive() && (sub.role == baseline || isInTurn)
		if isFinal || (sub.role == baseline && p.LacksResults) {
			s.abort(fmt.Errorf("%s has found a missing or wrong result", sub.name))
		}
	}
	if len(whole) == 0 {
		return
	}
	if err := os.WriteFile(filepath.Join(t.ArtifactDir(), "timeline.txt"), []byte(strings.Join(whole, "\n")), 0o600); err != nil {
		t.Logf("servicetest: cannot save the timeline: %v", err)
	}
}
