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

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search"
	"github.com/fakekafka/fakekafka/internal/search/capture"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// A suite is what the subtests of one Run share. The probe sets its fields. The subtests only read
// them, and add to the report.
type suite struct {
	t       *testing.T
	service Service
	began   faketime.Mark

	profile   profile
	known     knowledge
	timeouts  wait.Timeouts
	stopLimit time.Duration // in an outage
	clusters  chan struct{} // a semaphore, or nil if their number is not limited

	ctx     context.Context // ends shortly before the deadline of go test
	cancel  context.CancelFunc
	aborted context.Context // also ends when a disturbance could show nothing new
	abort   context.CancelCauseFunc

	isCallerParallel func() bool
	processWide      atomic.Value // the name of the latest such method that the service has called

	mu     sync.Mutex
	report report.Report
}

func newSuite(t *testing.T, service Service) (*suite, error) {
	const defaultLimit = 12 * time.Second // it exceeds the usual timers of 5 and 10 s
	o, err := core.Collect(service.Options)
	if err := errors.Join(service.validate(), err); err != nil {
		return nil, err
	}
	short := defaultLimit
	if o.WaitLimitSet {
		short = o.WaitLimit
	}
	s := &suite{
		t: t, service: service, began: faketime.NewMark(),
		// By default, the long limit exceeds a session timeout of 45 s and a rebalance timeout of 60 s.
		timeouts:         wait.Timeouts{Short: short, Long: short + 5*min(short, defaultLimit)},
		stopLimit:        max(defaultStopLimit, short),
		isCallerParallel: sync.OnceValue(func() bool { return isParallel(t) }),
	}
	s.ctx, s.cancel = search.BeforeDeadline(t)
	s.aborted, s.abort = context.WithCancelCause(s.ctx)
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

func (s *suite) options(r rules, more ...fakekafka.Option) []fakekafka.Option {
	limit := s.timeouts.Long // of a stop
	if r.timesStop {
		limit = max(limit, s.stopLimit+defaultStopLimit)
	}
	harness := core.Set(func(o *core.Options) {
		o.NoProcessErrors = r.restarts == noRestart
		o.Harness = new(core.Harness)
	})
	return slices.Concat(s.service.Options, []fakekafka.Option{fakekafka.WaitLimit(limit), harness}, more)
}

// An outcome is the result of a subtest or of the probe.
type outcome struct {
	problems []*report.Problem
	skipped  bool
	log      []string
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
	case ctx.Err() != nil:
		o.problems = []*report.Problem{s.outOfTime()}
	case sub.runner == noCluster:
		o = s.checkAcks(t)
	case sub.runner == searchClusters:
		o = s.search(ctx, t, sub)
	default:
		o = s.onCluster(ctx, t, sub, testing.Verbose())
	}
	s.print(t, sub, o.problems)
	if o.skipped {
		t.SkipNow() // the log has the reason
	}
}

// onCluster plays a workload on a new cluster. It keeps all failures from t. With echo, t gets the
// log.
func (s *suite) onCluster(ctx context.Context, t *testing.T, sub subtest, echo bool) outcome {
	config := capture.Config{TB: t, Name: t.Name(), ProcessWide: s.allowProcessWide}
	if echo {
		config.Echo = t.Output()
	}
	b := s.newTestbed(ctx, sub.rules, s.known)
	res := capture.Run(config, func(t *capture.T) {
		k := fakekafka.Start(t, s.options(sub.rules, core.Option(func(o *core.Options) (err error) {
			o.Harness.WrapContext = b.checks.wrap
			if storage := &o.Broker.Storage; storage.Path != "" {
				storage.Path, err = inject.CopyDataDir(t.TempDir(), storage.Path)
			}
			return err
		}))...)
		defer func() {
			if t.Failed() || t.Skipped() { // a graceful stop could only delay the report
				k.Close()
			}
		}()
		b.run(t, k, sub.play)
	})
	o := outcome{problems: b.noted, skipped: res.Skipped, log: res.Log}
	if res.Failure != nil && !b.wasSkipped { // after a skip, the close of the cluster causes errors
		o.problems = append(o.problems, problemOf(res.Failure, b.circumstances))
	}
	for _, p := range o.problems {
		if !echo && !p.Kind.AllowsMore() { // only a problem that has ended the run is at the end of the log
			p.Log = lastLines(res.Log)
			p.Whole += "\nthe end of the log:\n" + strings.Join(res.Log, "\n")
		}
	}
	return o
}

func lastLines(log []string) []string { return log[max(0, len(log)-report.LogLines):] }

// problemOf returns the problem that a testbed has attached to a failure. For a failure of the
// cluster or of the user's own code, it completes the circumstances, which may be nil.
func problemOf(m *capture.Message, circumstances *report.Problem) *report.Problem {
	if p, ok := m.Symptom.Detail.(*report.Problem); ok {
		return new(*p)
	}
	p := &report.Problem{Kind: verdict.Other}
	if circumstances != nil {
		p = circumstances
	}
	p.Signature = m.Signature()
	p.LacksResults = p.LacksResults && !m.Symptom.Opaque // the user's assertion may be about anything
	text := m.Text
	if m.Site != "" {
		text = m.Site + ": " + text
	}
	p.SetMessage(text)
	return p
}

// print fails t with its problems, and skips the other disturbances if they would only repeat one.
func (s *suite) print(t *testing.T, sub subtest, problems []*report.Problem) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	slices.SortStableFunc(problems, func(a, b *report.Problem) int { return int(a.Kind - b.Kind) })
	var whole []string
	for _, p := range problems {
		if sub.role == special && p.Signature == "" && !p.Kind.AllowsMore() { // no other subtest has such input
			p.Signature = sub.name
		}
		if hint := s.began.Unpaced(); hint != "" {
			p.Facts = slices.Concat([]string{hint}, p.Facts)
		}
		text := "servicetest: " + s.report.Add(sub.name, p)
		if t == s.t {
			t.Error(strings.TrimSuffix(text, "\n"))
		} else { // Error would name a line of this package, because a subtest has no caller
			fmt.Fprint(t.Output(), text)
			t.Fail()
		}
		whole = append(whole, p.Headline+"\n"+p.Whole)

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

func (s *suite) outOfTime() *report.Problem {
	return &report.Problem{
		Kind: verdict.OutOfTime, Headline: "inconclusive: the time of go test -timeout is over",
		Event: "the deadline of go test", Facts: s.explainTime(),
	}
}
