// Package schedule defines steps, faults and their kinds, and their text form. Replay strings
// consist of that text, so its meaning must not change.
package schedule

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Step names a request, or a call of [fakekafka.Process.Step], independently of how it interleaves
// with others.
type Step struct {
	Process string
	API     fakekafka.API
	// Resource is the topic or group of a request, or the name of an External step. It is empty for
	// other requests.
	Resource string
	// Occurrence counts the steps with the same process, API and resource, from 1 and across
	// restarts. Heartbeats and fetches that return no records are not steps.
	Occurrence int
}

// String returns the step as PROCESS/API/RESOURCE#OCCURRENCE, with URL-escaped names.
func (s Step) String() string {
	text := url.QueryEscape(s.Process) + "/" + s.API.String()
	if s.Resource != "" {
		text += "/" + url.QueryEscape(s.Resource)
	}
	return text + "#" + strconv.Itoa(s.Occurrence)
}

// Name returns the step without its occurrence.
func (s Step) Name() Step {
	s.Occurrence = 0
	return s
}

// Reaches reports whether s equals other, or is a later step with the same name.
func (s Step) Reaches(other Step) bool {
	return s.Name() == other.Name() && s.Occurrence >= other.Occurrence
}

// Phrase returns the step as in "2nd OffsetCommit (billing)".
func (s Step) Phrase() string {
	suffix := "th"
	if n := s.Occurrence; n%10 >= 1 && n%10 <= 3 && n%100/10 != 1 {
		suffix = [...]string{"st", "nd", "rd"}[n%10-1]
	}
	what := s.API.String()
	if s.API == fakekafka.External {
		what = "call"
	}
	text := fmt.Sprintf("%d%s %s", s.Occurrence, suffix, what)
	if s.Resource != "" {
		text += " (" + textfmt.Printable(s.Resource) + ")"
	}
	return text
}

// Fault is one kind of fault at one step.
type Fault struct {
	Kind Kind
	Step Step
	Call Call // if it is not zero, it selects the call, and Step.Occurrence is only the fallback
}

// String returns the fault as KIND:STEP, followed by its call if it has one.
func (f Fault) String() string {
	if f.Kind.IsCondition() {
		return string(f.Kind)
	}
	return string(f.Kind) + ":" + f.Step.String() + f.Call.String()
}

// Describe returns a sentence such as "worker crashed after its 2nd OffsetCommit (billing)".
func (f Fault) Describe() string {
	spec := f.Kind.Spec()
	if spec == nil {
		return cmp.Or(conditions[f.Kind], f.String())
	}
	sentence := spec.sentence
	if f.Step.API == fakekafka.External && spec.external != "" {
		sentence = spec.external
	}
	return strings.NewReplacer(
		"{process}", textfmt.Printable(f.Step.Process),
		"{step}", f.Step.Phrase(),
		"{records}", textfmt.Count(f.Step.Occurrence, "record"),
		"{error}", RetriableErrors[f.Step.API].String(),
	).Replace(sentence)
}

// Schedule is the faults of one run. Each fires when its step occurs.
type Schedule []Fault

// MaxLen is the largest number of faults in a schedule.
const MaxLen = 16

// String returns the form that [Parse] accepts.
func (s Schedule) String() string { return s.Join(Fault.String, ",") }

// Describe returns the faults as a sentence.
func (s Schedule) Describe() string { return s.Join(Fault.Describe, ", and ") }

func (s Schedule) Join(text func(Fault) string, separator string) string {
	parts := make([]string, len(s))
	for i, f := range s {
		parts[i] = text(f)
	}
	return strings.Join(parts, separator)
}

// Key is equal for schedules with the same faults in any order.
func (s Schedule) Key() string {
	return strings.Join(slices.Sorted(strings.SplitSeq(s.String(), ",")), ",")
}

func (s Schedule) HasKind(k Kind) bool {
	return slices.ContainsFunc(s, func(f Fault) bool { return f.Kind == k })
}

// Rarity counts the faults that are less likely in production than a crash or a slow request.
func (s Schedule) Rarity() (n int) {
	for _, f := range s {
		if f.Kind.RejectsRecords() || f.Kind.IsOutage() || f.Kind == UnreadablePartition {
			n++
		}
	}
	return n
}

func (s Schedule) HasStep(step Step) bool {
	return slices.ContainsFunc(s, func(f Fault) bool { return f.Step == step })
}

// Parse parses up to 16 faults separated by commas, such as
// "crash-after:worker/OffsetCommit/billing#2".
func Parse(text string) (Schedule, error) {
	var s Schedule
	for part := range strings.SplitSeq(text, ",") {
		f, err := parseFault(strings.TrimSpace(part))
		switch {
		case err != nil:
			return nil, fmt.Errorf("explore: invalid fault %.200q: %w", part, err)
		case f.Kind.IsCondition() && (len(s) == 0 || s.HasKind(f.Kind)):
			return nil, fmt.Errorf("explore: %s must follow a fault, and can occur only once", f.Kind)
		case !f.Kind.IsCondition() && s.HasStep(f.Step):
			return nil, fmt.Errorf("explore: the schedule has two faults at step %.200s", f.Step)
		case len(s) == MaxLen:
			return nil, fmt.Errorf("explore: the schedule has more than %d faults", MaxLen)
		}
		s = append(s, f)
	}
	return s, nil
}

func parseFault(text string) (f Fault, err error) {
	if k := Kind(text); k.IsCondition() {
		return Fault{Kind: k}, nil
	}
	kind, rest, _ := strings.Cut(text, ":")
	rest, occurrence, _ := strings.Cut(rest, "#")
	occurrence, call, hasCall := strings.Cut(occurrence, "@")
	process, rest, _ := strings.Cut(rest, "/")
	api, resource, _ := strings.Cut(rest, "/")
	f.Step.Occurrence, err = strconv.Atoi(occurrence)
	if err != nil || f.Step.Occurrence < 1 || process == "" {
		return f, errors.New("want KIND:PROCESS/API/RESOURCE#N, such as crash-after:worker/OffsetCommit/billing#2")
	}
	if f.Kind = Kind(kind); f.Kind.Spec() == nil {
		return f, f.Kind.Validate()
	}
	if hasCall {
		var ok bool
		if f.Call, ok = ParseCall("@" + call); !ok || api != fakekafka.External.String() {
			return f, errors.New("only an External step can end with @, and six hexadecimal digits must follow it, such as #2@3fa9c1")
		}
	}
	if f.Step.Process, err = url.QueryUnescape(process); err != nil {
		return f, err
	}
	if f.Step.Resource, err = url.QueryUnescape(resource); err != nil {
		return f, err
	}
	for key := fakekafka.External; key < 256; key++ {
		if key != fakekafka.AnyAPI && key.String() == api {
			f.Step.API = key
			return f, nil
		}
	}
	return f, fmt.Errorf("unknown API %.50q", api)
}

// RejectsOnce reports whether a fault rejects one write and accepts the later ones. Those overtake
// the rejected write, which no application can prevent.
func (s Schedule) RejectsOnce() bool {
	return slices.ContainsFunc(s, func(f Fault) bool { return f.Kind.RejectsOnce() })
}
