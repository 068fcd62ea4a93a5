package inject

import (
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// recorder names and records the steps of one run. It does not depend on the injector.
type recorder struct {
	mu           *sync.Mutex // see Run.mu; it guards the other fields
	incarnations map[*fakekafka.Process]*incarnation
	latest       map[string]*incarnation // by process name
	adapted      map[string]bool         // the processes that use an adapter's short timers
	written      map[string]bool         // see plan.Baseline.Written
	exclusive    bool                    // a client cannot run in several bubbles at once
	namer        namer
	calls        calls
	progress     progress
	visits       []schedule.Visit
	gaps         []plan.Gap
	truncated    bool // there were more steps than visits can hold
	trace        trace
}

func newRecorder(mu *sync.Mutex, clean plan.Baseline) *recorder {
	return &recorder{
		mu:           mu,
		incarnations: map[*fakekafka.Process]*incarnation{},
		latest:       map[string]*incarnation{},
		adapted:      map[string]bool{},
		written:      map[string]bool{},
		namer:        namer{topics: topicNames{}, counts: map[schedule.Step]int{}},
		calls:        newCalls(clean.Calls),
		progress:     progress{marks: map[groupPartition]int64{}, records: map[schedule.Step]int{}},
		trace:        trace{start: time.Now()},
	}
}

// step is the record of a request or call that is in progress, or has failed and awaits its retry.
type step struct {
	schedule.Visit
	scheduled     schedule.Kind // of its fault; empty if it has none
	line          int           // in the trace, or -1
	span          *span         // of an effect that is among the visits
	failed        bool          // the application gets an error or no response; guarded by mu
	returnedError bool          // the function of an External step did; guarded by mu
}

// begin adds a step to the visits and the trace. The caller holds mu.
func (rec *recorder) begin(inc *incarnation, s *step, detail string) {
	s.Overtakes = inc.trackEffect(s)
	gap := inc.endGap(&s.Visit)
	inc.noteStep(s.API)
	if len(rec.visits) < schedule.MaxSteps {
		if gap >= plan.MinGap {
			rec.gaps = append(rec.gaps, plan.Gap{Before: s.Step, Length: gap})
		}
		if schedule.IsEffect(s.API) {
			s.span = inc.history.begin(len(rec.visits))
		}
		rec.visits = append(rec.visits, s.Visit)
	} else {
		rec.truncated = true
	}
	s.line = -1
	if hasFault := s.scheduled != ""; hasFault || showInTrace(s.API) {
		s.line = rec.trace.addStep(s.Step, detail, hasFault)
	}
}

// finish notes the end of a step. An effect that failed stays unfinished until its retry.
func (rec *recorder) finish(inc *incarnation, s *step) {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	inc.beginGap(&s.Visit)
	inc.history.end(s.span, s.failed || s.returnedError)
	if !s.failed {
		inc.unfinished = slices.DeleteFunc(inc.unfinished, func(e *step) bool { return e == s })
	}
}

// noteResponse records a response, which is intact unless a fault has rejected the request or will
// lose the response. s is nil if the request is not a step. The caller holds mu.
func (rec *recorder) noteResponse(c *fakekafka.Call, inc *incarnation, s *step, intact bool) {
	rec.namer.learn(c, inc)
	if c.API == fakekafka.Produce && intact {
		inc.history.succeed(success{api: fakekafka.Produce, records: recordsIn(decode.Batches(c.Request))})
	}
	if s != nil {
		rec.trace.annotate(s.line, responseDetail(c.Response, rec.namer.topics))
	}
}

// describe returns what the trace shows of a request. The caller holds mu.
func (rec *recorder) describe(req kmsg.Request) string { return requestDetail(req, rec.namer.topics) }

// note adds an event to the trace. If fault is set, the trace always shows the steps around it.
func (rec *recorder) note(p *fakekafka.Process, text string, fault bool) {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	rec.trace.add(p.Name(), text, fault)
}

// noteWrite records the topics of a request, if it is a Produce.
func (rec *recorder) noteWrite(c *fakekafka.Call) {
	if c.API != fakekafka.Produce {
		return
	}
	rec.mu.Lock()
	defer rec.mu.Unlock()
	topics, _ := rec.namer.topicsOf(c)
	for _, topic := range topics {
		rec.written[topic] = true
	}
}

func (rec *recorder) noteShortTimers(process string) {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	rec.adapted[process] = true
}

func (rec *recorder) noteExclusive() {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	rec.exclusive = true
}

// baseline summarizes the processes of the run, without Took, UsesRetention and Archived. The caller holds mu.
func (rec *recorder) baseline() plan.Baseline {
	b := plan.Baseline{
		Members: map[plan.Membership]int{}, Groups: map[string]string{}, Children: map[string]bool{},
		Processes: len(rec.latest), Starts: len(rec.incarnations), NeverJoins: rec.neverJoins(),
		Calls: rec.calls.snapshot(), Gaps: slices.Clip(rec.gaps), ShortTimers: true, Exclusive: rec.exclusive,
		Written: sorted.Keys(rec.written),
	}
	for p, inc := range rec.incarnations {
		for group, n := range inc.joins {
			key := plan.Membership{Process: p.Name(), Group: group}
			b.Members[key] = max(b.Members[key], n)
		}
		if inc.HasChild() {
			b.Children[p.Name()] = true
		}
		if inc.group != "" {
			b.Groups[p.Name()] = inc.group
		}
		if !inc.firstStep.IsZero() {
			b.Startup = max(b.Startup, inc.firstStep.Sub(inc.started))
		}
		b.CommitWait = max(b.CommitWait, inc.commitWait)
		b.CommitAfter = max(b.CommitAfter, inc.commitAfter)
		b.WriteAfter = max(b.WriteAfter, inc.writeAfter)
	}
	for _, v := range rec.visits {
		if v.API != fakekafka.External && !rec.adapted[v.Process] {
			b.ShortTimers = false
		}
	}
	return b
}
