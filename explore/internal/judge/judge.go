// Package judge decides when a run is over, and whether it has kept its promises.
package judge

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/explore/internal/inject"
	"github.com/fakekafka/fakekafka/explore/internal/schedule"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/promise"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Judge has the promises of a search and what the runs without faults have shown about them. It
// does not change after Confirm.
type Judge struct {
	promises   []Promise
	first      output               // of the first run
	references []*promise.Reference // one for each promise; nil during the first run
	confirmed  bool                 // a second run agrees with the references
	setting    func(string) string
}

// New returns a judge for valid promises. Setting returns the name by which the user knows a setting
// such as "Promise.ID".
func New(promises []Promise, setting func(string) string) *Judge {
	return &Judge{promises: promises, setting: setting}
}

// Run is one run as the judge sees it.
type Run struct {
	Judge // as it was when the run began
	in    *inject.Injector

	mu     sync.Mutex
	output output
}

// output is what a run wrote to the topics of its promises.
type output struct {
	records map[string][]fakekafka.Record // by topic
	idled   bool                          // the cluster became idle after the test
}

// NewRun returns the state for one more run.
func (j *Judge) NewRun() *Run { return &Run{Judge: *j} }

// Begin is called before the test.
func (r *Run) Begin(in *inject.Injector) { r.in = in }

// Notes returns lines for the report about how runs were judged.
func (j *Judge) Notes() []string { return nil }

func (r *Run) result() output {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.output
}

// Learn makes the output of the first run the reference. That run had these steps.
func (j *Judge) Learn(first *Run, steps []schedule.Step) error {
	j.first = first.result()
	for _, p := range j.promises {
		ref, err := p.reference(j.first.records[p.Topic])
		if err != nil {
			return fmt.Errorf("without any fault, topic %q cannot be checked for %s: %w%s", p.Topic, p.Guarantee, err, j.otherOutputs(steps))
		}
		j.references = append(j.references, ref)
	}
	return nil
}

// Compare returns an error if another run without faults differs from the reference.
func (j *Judge) Compare(second *Run) error {
	records := second.result().records
	for i, p := range j.promises {
		text, stable := j.references[i].Variation(records[p.Topic])
		if len(stable) > 0 {
			for i, id := range stable {
				stable[i] = textfmt.Printable(id)
			}
			text += "\nidentify the records by a field that does not vary: set " + j.setting("Promise.ID") + " to " + strings.Join(stable, " or ")
		}
		if text != "" {
			return fmt.Errorf("two runs without faults wrote different records to topic %q: %s", p.Topic, text)
		}
		if text := p.violation(j.references[i], records[p.Topic]); text != "" {
			return fmt.Errorf("a second run without any fault fails: %s", text)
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
			topics = append(topics, textfmt.Printable(step.Resource))
		}
	}
	if len(topics) == 0 {
		return ""
	}
	slices.Sort(topics)
	return "\nthe application also wrote to " + textfmt.JoinFirst(slices.Compact(topics), 6)
}
