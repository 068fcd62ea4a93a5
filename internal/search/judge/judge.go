// Package judge decides when a run is over, and whether it has kept its promises.
package judge

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// Judge has the promises of a search and what the runs without faults have shown about them. Only
// its tally changes after Confirm.
type Judge struct {
	promises   []Promise
	topics     []string // of the promises, with their dead-letter topics
	learned    bool     // the first run has ended
	first      output
	references []*reference // one for each promise
	confirmed  bool         // a second run agrees with the references
	setting    func(string) string
	tally      *tally
}

// New returns a judge for valid promises. Setting returns the name by which the user knows a setting
// such as "Promise.ID".
func New(promises []Promise, setting func(string) string) *Judge {
	j := &Judge{promises: promises, setting: setting, tally: new(tally)}
	for _, p := range promises {
		j.topics = append(append(j.topics, p.Topic), p.deadLetters()...)
	}
	slices.Sort(j.topics)
	j.topics = slices.Compact(j.topics)
	return j
}

// learning reports whether a run is the first one.
func (j *Judge) learning() bool { return !j.learned }

// Run is one run as the judge sees it.
type Run struct {
	Judge // as it was when the run began
	Conditions
	// Interrupt, if set, ends a run of the command when it is closed.
	Interrupt <-chan struct{}

	interrupted atomic.Bool
	in          *inject.Run
	workload    Workload // nil under go test
	traffic     traffic
	forget      func() // if set, it removes the steps that the judge has caused

	mu       sync.Mutex
	output   output
	position Position
}

// NewRun returns the state for one more run.
func (j *Judge) NewRun() *Run { return &Run{Judge: *j} }

// Begin is called before the test.
func (r *Run) Begin(in *inject.Run) {
	r.in = in
	if len(r.promises) > 0 {
		r.traffic.watch(in.Cluster())
	}
}

// StartWorkload calls start in place of the test, and judges the workers that it has started.
func (r *Run) StartWorkload(start func() Workload) {
	if len(r.promises) == 0 { // otherwise Begin has done this
		r.traffic.watch(r.in.Cluster())
	}
	workload := start()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.workload = workload
}

// WorkerError returns the result of Workload.PrintedError, or "" under go test.
func (r *Run) WorkerError() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.workload == nil {
		return ""
	}
	return r.workload.PrintedError()
}

// Interrupted reports whether Interrupt has ended the run, whose result then means nothing.
func (r *Run) Interrupted() bool { return r.interrupted.Load() }

// Finish lets the applications finish, stops them and fails the run for a broken promise.
// The first run has no reference yet, so it only records its output.
func (r *Run) Finish(*inject.Run) {
	if (len(r.promises) == 0 && r.workload == nil) || !r.awaitEnd() {
		return
	}
	r.stop()
	if r.forget != nil {
		r.forget()
	}
	out := r.readOutput(r.learning())
	r.mu.Lock()
	out.pace = r.output.pace // awaitEnd has set it
	r.output = out
	r.mu.Unlock()
	if r.confirmed {
		r.judge(out)
	}
}

func (r *Run) stop() {
	for _, cl := range r.in.Running() {
		_ = cl.App.Stop() // it fails the run itself
	}
}

func (r *Run) judge(out output) {
	passed, parked, unchecked := true, false, false
	for _, ref := range r.references {
		if ref.Guarantee == OrderPerKey && r.in.Schedule.RejectsOnce() {
			continue
		}
		c := ref.compare(out)
		if c.missing != "" { // the records may be in another topic
			out = r.readOutput(true)
		}
		if broken := ref.violation(out, c); broken != nil {
			r.in.Fail(*broken)
			passed = false
		}
		parked, unchecked = parked || c.parked, unchecked || c.unchecked
	}
	if passed && parked {
		r.tally.parked.Add(1)
	}
	if passed && unchecked {
		r.tally.unchecked.Add(1)
	}
}

func (r *Run) finalOutput() output {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.output
}

// Learn makes the output of the first run the reference. That run had these steps.
func (j *Judge) Learn(first *Run, steps []schedule.Step) error {
	j.first, j.learned = first.finalOutput(), true
	for _, p := range j.promises {
		ref, err := newReference(p, j.first, j.setting)
		if err == nil && first.neverWrote(p.Topic) {
			err = errUnwritten
		}
		if err != nil {
			return fmt.Errorf("without any fault, topic %q cannot be checked for %s: %w%s", p.Topic, p.Guarantee, err, j.otherOutputs(steps))
		}
		j.references = append(j.references, ref)
	}
	return nil
}

var errUnwritten = errors.New("no instance wrote to it, so no fault can make it lose a record; " +
	"connect its writer to p.Bootstrap(), or replace the promise by an assertion")

// neverWrote reports whether a topic has only records that no instance has written. An application
// without a client writes its output with Topic.Produce, which is no request. The command checks its
// topics in Workload.Check, because it knows which records it has loaded.
func (r *Run) neverWrote(topic string) bool {
	hasClient := r.in.Visited(func(v schedule.Visit) bool { return v.API != fakekafka.External })
	return r.workload == nil && hasClient && !slices.Contains(r.in.Observed().Written, topic)
}

// Compare returns an error if another run without faults differs from the reference.
func (j *Judge) Compare(second *Run) error {
	out := second.finalOutput()
	for _, ref := range j.references {
		if text := ref.variation(out); text != "" {
			return fmt.Errorf("two runs without faults wrote different records to topic %q: %s", ref.Topic, text)
		}
		if broken := ref.violation(out, ref.compare(out)); broken != nil {
			return fmt.Errorf("a second run without any fault fails: %s", broken.Text)
		}
	}
	return nil
}

// Confirm makes later runs fail if they break a promise. Call it once Compare has succeeded.
func (j *Judge) Confirm() { j.confirmed = true }

// otherOutputs names the topics that the clean run produced to, if no promise is about them.
func (j *Judge) otherOutputs(steps []schedule.Step) string {
	var topics []string
	for _, step := range steps {
		promised := slices.ContainsFunc(j.promises, func(p Promise) bool { return p.Topic == step.Resource })
		if step.API == fakekafka.Produce && step.Occurrence == 1 && !promised {
			topics = append(topics, step.Resource)
		}
	}
	if len(topics) == 0 {
		return ""
	}
	slices.Sort(topics)
	return "\nthe application also wrote to " + topicList(slices.Compact(topics))
}
