package explore

import (
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// Step names a request, or a call of [fakekafka.Process.Step], independently of how it interleaves
// with others.
type Step struct {
	Process string
	API     fakekafka.API
	// Resource is the topic or group of a request, or the name of an External step. It is empty for
	// other requests. In a schedule, a suffix such as " @3fa9c1" can follow the name. It is a hash of
	// the call's content, which selects one of the calls that goroutines make at once.
	Resource string
	// Occurrence counts the steps with the same process, API and resource, from 1 and across
	// restarts. Heartbeats and fetches that return no records are not steps.
	Occurrence int
}

// String returns the step as PROCESS/API/RESOURCE#OCCURRENCE, with URL-escaped names, followed by
// the hash of its content if it has one.
func (s Step) String() string {
	f := Fault{Step: s}.internal()
	return f.Step.String() + f.Call.String()
}

// Fault is one kind of fault at one step. A schedule may end with a condition such as "checkpoint",
// which has a zero Step.
type Fault struct {
	Kind Kind
	Step Step
}

// String returns the fault as KIND:STEP.
func (f Fault) String() string { return f.internal().String() }

// Describe returns a sentence such as "worker crashed after its 2nd OffsetCommit (billing)".
func (f Fault) Describe() string { return f.internal().Describe() }

// Schedule is the faults of one run. Each fires when its step occurs.
type Schedule []Fault

// String returns the form that [Replay] and [ParseSchedule] accept.
func (s Schedule) String() string { return s.internal().String() }

// Describe returns the faults as a sentence.
func (s Schedule) Describe() string { return s.internal().Describe() }

// ParseSchedule parses up to 16 faults separated by commas, such as
// "crash-after:worker/OffsetCommit/billing#2".
func ParseSchedule(text string) (Schedule, error) {
	s, err := schedule.Parse(text)
	return publicSchedule(s), err
}

func (s Step) internal() schedule.Step { return schedule.Step(s) }

func (f Fault) internal() schedule.Fault {
	internal := schedule.Fault{Kind: f.Kind.internal(), Step: f.Step.internal()}
	if i := strings.LastIndex(f.Step.Resource, " @"); i >= 0 && f.Step.API == fakekafka.External {
		if call, ok := schedule.ParseCall(f.Step.Resource[i+1:]); ok {
			internal.Step.Resource, internal.Call = f.Step.Resource[:i], call
		}
	}
	return internal
}

func (s Schedule) internal() schedule.Schedule { return convert(s, Fault.internal) }

func publicStep(s schedule.Step) Step { return Step(s) }

func publicFault(f schedule.Fault) Fault {
	if call := f.Call.String(); call != "" {
		f.Step.Resource += " " + call
	}
	return Fault{publicKind(f.Kind), publicStep(f.Step)}
}

func publicSchedule(s schedule.Schedule) Schedule { return convert(s, publicFault) }
