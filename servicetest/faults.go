package servicetest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search"
	"github.com/fakekafka/fakekafka/internal/search/capture"
	"github.com/fakekafka/fakekafka/internal/search/cause"
	searchreport "github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/logdigest"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// A faultSearch is the subtest Faults. A problem that loses nothing neither ends one of its runs nor
// the search, so that it cannot hide a loss.
type faultSearch struct {
	suite   *suite
	subtest subtest
	order   responseOrder

	mu       sync.Mutex
	known    knowledge // the first run adds to it
	hasRun   bool
	problems []*report.Problem // of the first run
	risks    []report.Risk
	early    []plan.Round
	firstT   *capture.T
	total    summary
}

func (s *suite) search(ctx context.Context, t *testing.T, sub subtest) outcome {
	replay, err := search.ReplayOfEnvironment()
	if err != nil {
		t.Fatalf("servicetest: %v", err)
	}
	f := &faultSearch{suite: s, subtest: sub, known: s.known}
	c := search.Config{
		Name: t.Name(), TB: t, Options: s.options(undisturbedRules), Replay: replay,
		Faults: slices.Concat(defaultKinds, moreKinds), Filter: s.wantsFault, CoreOnly: true,
		Parallel: s.profile.instances, MaxFailures: 1,
		Harness: search.Harness{
			TestOf: f.testOf, Ordered: s.service.Ordered, NoBubbles: true,
			Admit: s.admit, ProcessWide: s.allowProcessWide, Counts: endsSearch,
		},
		OutageLimit: max(briefOutage, 3*s.profile.commitLag),
		RunTimeout:  time.Hour, // each wait has its own limit
	}
	if s.clusters != nil {
		c.Parallel = min(c.Parallel, cap(s.clusters))
	}
	r, err := search.Run(ctx, c, quiet{})
	if err == nil && !slices.ContainsFunc(r.Failures, endsSearch) {
		f.repeatInReverse(ctx, c, r)
	}
	f.mu.Lock() // an abandoned run may still be executing
	defer f.mu.Unlock()
	return f.outcome(ctx, t, r, err)
}

// briefOutage exceeds the default retries of sarama, kafka-go and KafkaJS.
const briefOutage = 12 * time.Second

var (
	defaultKinds = []schedule.Kind{
		schedule.Stall, schedule.CrashAfter, schedule.CrashBefore, schedule.RejectedWrite,
		schedule.RejectedPartition, schedule.DropConnection, schedule.UnreadablePartition,
	}
	// These belong to MoreFaults. A service may park a record after one of them, in a place that the test cannot see.
	moreKinds = []schedule.Kind{
		schedule.HTTPError, schedule.PermanentError, schedule.Outage, schedule.LoseResponse, schedule.RetriableError, schedule.Restart,
	}
)

func isOfMoreFaults(f schedule.Fault) bool { return slices.Contains(moreKinds, f.Kind) }

func (s *suite) wantsFault(f schedule.Fault) bool {
	if isOfMoreFaults(f) && !s.service.runs(moreFaultsName) {
		return false
	}
	switch f.Kind {
	case schedule.CrashBefore: // it comes after a write to a database that the search cannot see
		return !schedule.IsEffect(f.Step.API)
	case schedule.DropConnection, schedule.Restart: // other subtests do this to a Produce
		return f.Step.API == fakekafka.External
	}
	return true
}

// endsSearch reports whether a finding is a missing or wrong result.
func endsSearch(f searchreport.Finding) bool {
	kind := problemOfFinding(f).Kind
	return kind.IsConclusive() || kind == verdict.Stuck
}

// quiet hides the progress of the search, which would show each problem before its report.
type quiet struct{}

func (quiet) Progress(string) {}
func (quiet) Notice(string)   {}

func (f *faultSearch) testOf(faults schedule.Schedule) func(testing.TB, *fakekafka.Cluster) {
	return func(t testing.TB, k *fakekafka.Cluster) { f.run(t.(*capture.T), k, faults) }
}

// rulesOf returns the rules of a run. The search itself restarts an instance only after a fault.
func (f *faultSearch) rulesOf(faults schedule.Schedule, known knowledge) rules {
	r := f.subtest.rules
	if slices.ContainsFunc(faults, isOfMoreFaults) {
		r = uncertainWriteRules
	}
	r.ignoresOrder = faults.RejectsOnce() // later writes may overtake the rejected one
	r.ignoresCommits = r.ignoresCommits || known.problems[verdict.Uncommitted]
	r.endsWithCrash = f.suite.profile.hasSlowWaves()
	return r
}

// run is one run of the search.
func (f *faultSearch) run(t *capture.T, k *fakekafka.Cluster, faults schedule.Schedule) {
	f.mu.Lock()
	known, isFirst := f.known, !f.hasRun
	f.hasRun = true
	f.mu.Unlock()

	b := f.suite.newTestbed(t.Context(), f.rulesOf(faults, known), known)
	b.faults = faults
	f.order.apply(k, faults)
	b.run(t, k, f.subtest.play)
	news := slices.DeleteFunc(slices.Clone(b.noted), func(p *report.Problem) bool { return known.problems[p.Kind] })
	f.mu.Lock()
	defer f.mu.Unlock()
	f.total.add(b.summary())
	f.risks, f.early = append(f.risks, b.risks...), append(f.early, b.early.sightings...)
	if isFirst {
		f.known, f.problems, f.firstT = known.with(b), b.noted, t
	} else if len(news) > 0 && len(faults) > 0 {
		b.fail(news[0])
	}
}

// outcome turns the result of the search into problems, and logs what it has covered.
func (f *faultSearch) outcome(ctx context.Context, t *testing.T, r *searchreport.Report, err error) outcome {
	o := outcome{problems: f.problems, risks: f.risks, early: f.early}
	if len(f.problems) > 0 {
		f.problems[len(f.problems)-1].Later = f.firstT.Result().Later
	}
	other := func(text string) {
		o.problems = append(o.problems, problemOf(&capture.Message{Text: text}, nil))
	}
	if r != nil {
		o.runs.done = 1 + r.Passed + r.Failed + len(r.NotFired)
		for _, found := range r.Failures {
			if f.suite.profile.requests.IsKafkaGo {
				found = forKafkaGo(found)
			}
			o.problems = append(o.problems, problemOfFinding(found))
			for _, other := range found.Others { // each has a cause of its own
				o.problems = append(o.problems, problemOfOtherCause(found, other))
			}
		}
	}
	var clean *search.CleanError
	isCut := err != nil || (f.lacksRuns(r) && !slices.ContainsFunc(r.Failures, endsSearch))
	switch {
	case errors.As(err, &clean):
		o.problems = append(o.problems, problemOfFinding(clean.Finding))
	case errors.As(err, new(*search.SkipError)) && ctx.Err() == nil:
		t.Log(err)
		o.skipped = true
	case isCut && errors.Is(ctx.Err(), context.Canceled):
		t.Log(context.Cause(ctx))
		o.skipped = true
	case isCut && ctx.Err() != nil:
		o.problems = append(o.problems, outOfTime())
		o.runs.add(f.runsLeft(r))
	case err != nil:
		other(err.Error())
	case len(o.problems) > 0:
	case r.Passed == 0 && len(r.Killed) > 0:
		t.Log("on Windows, the child did not handle the console break of a graceful stop")
		o.skipped = true
	case r.Passed == 0:
		other("no schedule ran with all of its faults, so nothing was tested")
	default:
		t.Log(f.coverage(r))
	}
	return o
}

// runsLeft counts the runs that the deadline has prevented. r may be nil.
func (f *faultSearch) runsLeft(r *searchreport.Report) tally {
	if r == nil || r.Tiers == nil {
		return f.suite.runsOf(f.subtest)
	}
	return tally{left: r.Tiers[searchreport.Core].Cut + r.Tiers[searchreport.Long].Cut}
}

// lacksRuns reports whether the search has omitted a run that the subtest promises. For the search
// itself, the status 503 is optional.
func (f *faultSearch) lacksRuns(r *searchreport.Report) bool {
	return r.Inconclusive || (f.suite.service.runs(moreFaultsName) && r.Tiers != nil && r.Tiers[searchreport.Core].Cut > 0)
}

func (f *faultSearch) coverage(r *searchreport.Report) string {
	lines := []string{fmt.Sprintf("servicetest: %s passed in %s with %s", textfmt.Count(r.Passed, "schedule"), textfmt.Count(r.Runs, "run"), f.total)}
	if len(r.NotFired) > 0 {
		lines = append(lines, fmt.Sprintf("not covered: %s with a fault that never fired, such as %s", textfmt.Count(len(r.NotFired), "schedule"), r.NotFired[0]))
	}
	if len(r.Killed) > 0 {
		lines = append(lines, fmt.Sprintf("not covered on Windows: %s with a graceful stop", textfmt.Count(len(r.Killed), "schedule")))
	}
	if len(r.Flaky) > 0 {
		lines = append(lines, fmt.Sprintf("flaky: the service stalled in %s, and in no replay: %s", textfmt.Count(len(r.Flaky), "run"), problemOfFinding(r.Flaky[0]).Headline))
	}
	for _, text := range r.Uncovered {
		lines = append(lines, "not covered: "+text)
	}
	return strings.Join(lines, "\n")
}

// forKafkaGo replaces the remedies that the Writer of kafka-go has no setting for.
func forKafkaGo(f searchreport.Finding) searchreport.Finding {
	if slices.Contains([]cause.Remedy{cause.UseIdempotence, cause.UseTransaction, cause.StateInside}, cause.Remedy(f.Remedy)) {
		f.Remedy = "omit ExactlyOnce, or write with a client that has idempotence and transactions, which the Writer of kafka-go lacks"
	}
	f.Others = slices.Clone(f.Others)
	for i, other := range f.Others {
		f.Others[i] = forKafkaGo(other)
	}
	return f
}

// problemOfFinding adds the fault, the cause and the replay to the problem of a failed run.
func problemOfFinding(f searchreport.Finding) *report.Problem {
	const rowsBeforeFault = 3
	p := problemOf(&capture.Message{Site: f.Site, Text: f.Message, Symptom: f.Symptom}, nil)
	p.Whole = fmt.Sprintf("%s\nthe steps around the faults:\n%s\nthe log:\n%s\n", p.Whole, f.Timeline, strings.Join(f.Log, "\n"))
	p.Later = f.Later
	if p.Log == nil {
		p.Log = logdigest.Select(f.Log, report.LogLines)
	}
	if len(f.Schedule) == 0 {
		return p
	}
	p.Event = f.Story
	if cause := f.Diagnosis(); cause != "" {
		p.Cause = cause
	}
	if !f.Confirmed {
		p.Facts = slices.Concat([]string{"not confirmed: " + f.Doubt()}, p.Facts)
	}
	if slices.ContainsFunc(f.Schedule, isOfMoreFaults) {
		adviseSkip(moreFaultsName, p)
	}
	p.Replay = append(p.Replay, replayLines(f.Replay())...)
	steps := strings.Split(f.Timeline, "\n")[max(0, f.Focus.Timeline-rowsBeforeFault):]
	p.SetSteps(steps[:min(len(steps), report.TimelineRows+2)])
	return p
}

// problemOfOtherCause describes a run that has failed like a finding, but for another cause. The search keeps
// only the schedule and the cause of such a run.
func problemOfOtherCause(found, other searchreport.Finding) *report.Problem {
	other.Test = found.Test
	return &report.Problem{
		Kind: problemOfFinding(found).Kind, Signature: other.Cause, Headline: "another run has failed in the same way, for another cause",
		Cause: other.Diagnosis(), Event: other.Schedule.Describe(), Replay: replayLines(other.Replay()),
	}
}

// inWaves is the workload of each run of the search. A fault hits the first waves, and the commit of
// a later wave then passes over any record that the service has dropped.
func inWaves(b *testbed) {
	wave, laterWaves := b.profile.wave(), 2
	if b.profile.hasSlowWaves() {
		laterWaves = 1
	}
	b.commitFirstOffsets()
	b.input.SendToAll(wave)
	b.event("one instance had started, and no fault had happened")
	b.start("a")
	b.awaitFetch()
	for range laterWaves {
		b.linger(time.Second+2*b.profile.latency, b.handledSoFar())
		b.input.SendToAll(wave)
	}
	if slices.ContainsFunc(b.faults, isOfMoreFaults) { // input must also follow an outage, and a fault at a commit that a timer sends
		b.awaitResults()
		b.linger(time.Second+2*b.profile.commitLag, b.doneSoFar())
		b.input.SendToAll(1)
	}
}
