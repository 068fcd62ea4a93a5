package schedule

import "slices"

// A condition changes how a whole run goes. In a schedule it is a Fault without a step.
const (
	// LateInput holds back a part of the command's input until a fault has fired.
	LateInput Kind = "late-input"
	// Checkpoint delays a CrashBefore, and the restart of an idle process, until a consumer that keeps
	// its own position has had the time to save it.
	Checkpoint Kind = "checkpoint"
)

// conditions has the sentence for each.
var conditions = map[Kind]string{
	LateInput:  "the rest of the input arrived later",
	Checkpoint: "the process first had time to save its position",
}

// IsCondition reports whether k is LateInput or Checkpoint.
func (k Kind) IsCondition() bool { return conditions[k] != "" }

// With returns a copy of the schedule with a condition.
func (s Schedule) With(condition Kind) Schedule {
	return append(slices.Clip(s), Fault{Kind: condition})
}

// Faults returns the schedule without its conditions.
func (s Schedule) Faults() Schedule {
	return slices.DeleteFunc(slices.Clone(s), func(f Fault) bool { return f.Kind.IsCondition() })
}
