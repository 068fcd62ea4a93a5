package cause

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Kind is a class of bugs.
type Kind int

// The kinds. The first two lose data.
const (
	Unknown Kind = iota
	EarlyCommit
	IgnoredError
	Repeat
	Reordering
)

// Cause is what the application did, and its remedy if that is certain.
type Cause struct {
	Kind   Kind
	Text   string
	Remedy Remedy
}

func newCause(kind Kind, remedy Remedy, format string, args ...any) Cause {
	return Cause{kind, fmt.Sprintf(format, args...), remedy}
}

// comparison is a failed run beside the run without faults.
type comparison struct {
	run, clean *Evidence
	faults     schedule.Schedule
	visits     []schedule.Visit
}

// Explain returns the cause of a symptom in a run with these faults and steps, or the zero value. Both pieces of
// evidence may be nil.
func Explain(s symptom.Symptom, faults schedule.Schedule, visits []schedule.Visit, run, clean *Evidence) Cause {
	x := comparison{run, clean, faults, visits}
	if run == nil || clean == nil || len(faults) == 0 || x.inputDiffers(s.Topic) {
		return Cause{}
	}
	var found Cause
	if s.Missing && len(faults) == 1 && faults[0].Kind == schedule.UnreadablePartition {
		found = x.lossAtFetchError(s.Topic)
	} else if s.Missing {
		found = x.loss(s.Topic)
	}
	if found.Kind == Unknown && s.Reordered {
		found = x.reordering(s.Topic)
	}
	if found.Kind == Unknown && s.WrongValue {
		found = x.repeatedUpdate(s.Topic)
	}
	switch {
	case found.Kind != Unknown || !s.Repeated:
		return found
	case s.Topic == "":
		return x.repeatedStep()
	}
	return x.repeatedRecords(s.Topic)
}

// inputDiffers reports whether an earlier stage of a pipeline, or the cluster, has changed the
// input. The stage that wrote the output may then have done nothing wrong.
func (x comparison) inputDiffers(output string) bool {
	return slices.ContainsFunc(x.inputTopics(func(e *effect) bool { return output == "" || e.name == output }), func(name string) bool {
		return name != output && x.run.topics[name].written != x.clean.topics[name].written
	})
}

// comparable reports whether the run's records for a topic can be matched with the reference. They
// cannot if they have timestamps, or are the intermediate values of an aggregation.
func (x comparison) comparable(topic string) bool {
	want := x.clean.topics[topic].ids()
	for _, e := range x.run.sends(topic) {
		if slices.ContainsFunc(e.records, func(r record) bool { return want[r.id] == 0 }) {
			return false
		}
	}
	return len(want) == len(x.clean.topics[topic].records)
}

// who names the process of an incarnation.
func (x comparison) who(incarnation int) string {
	return textfmt.Printable(x.run.incarnations[incarnation].process)
}

// Control returns a schedule that disturbs the application as faults does, but should lose and
// repeat nothing. If an opaque assertion fails under it too, that assertion is about something else.
// steps are those of the run without faults. Control returns nil if there is no such schedule.
func Control(faults schedule.Schedule, steps []schedule.Step) schedule.Schedule {
	crashes := func(f schedule.Fault) bool {
		return slices.Contains([]schedule.Kind{schedule.CrashAfter, schedule.CrashBefore, schedule.CrashAtProgress, schedule.Stall}, f.Kind)
	}
	f := faults[max(0, slices.IndexFunc(faults, crashes))]
	switch effect := schedule.IsEffect(f.Step.API); {
	case effect && f.Kind == schedule.CrashAfter:
		f.Kind = schedule.CrashBefore
	case effect && (f.Kind.LosesResponse() || f.Kind.IsOutage() || f.Kind == schedule.DropConnection || f.Kind.RestartsIdle()):
		f.Kind = schedule.DropConnection
	default: // the same fault before the process has done anything
		first := slices.IndexFunc(steps, func(s schedule.Step) bool { return s.Process == f.Step.Process && schedule.MovesData(s.API) })
		if first < 0 {
			return nil
		}
		if f.Step = steps[first]; crashes(f) && schedule.IsFetch(f.Step.API) {
			f.Kind = schedule.CrashAfter
		} else if crashes(f) {
			f.Kind = schedule.CrashBefore
		}
	}
	if control := (schedule.Schedule{f}); !slices.Equal(control, faults) {
		return control
	}
	return nil
}

// failure describes how a Produce failed.
func (e *effect) failure() string {
	if e.code == 0 {
		return "had lost its connection"
	}
	return "had failed with " + e.code.String()
}

func stepName(name string) string { return fmt.Sprintf("the step %.100q", name) }
