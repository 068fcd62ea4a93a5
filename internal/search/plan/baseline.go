package plan

import "time"

// Baseline is what the run without faults has shown.
type Baseline struct {
	Members     map[Membership]int // how many members each process had
	Groups      map[string]string  // by process
	Children    map[string]bool    // by process; see schedule.Visit.Child
	Calls       map[string]Calls   // by the name of an External step
	Gaps        []Gap              // in the order of their steps
	Written     []string           // the sorted topics of all Produce requests, even those that are no steps
	Starts      int                // of all processes
	Processes   int
	ShortTimers bool          // every process uses an adapter
	CommitAfter time.Duration // the longest time from a start to the first commit of progress
	// CommitWait is the longest time that an incarnation worked without a commit of progress before it
	// made one. It is at least the interval of a timer that commits.
	CommitWait time.Duration
	Startup    time.Duration // the longest time from a start to the first step
	WriteAfter time.Duration // the longest time from a first step to the first Produce
	Exclusive  bool          // a client cannot run in several bubbles at once
	Took       time.Duration // on the run's own clock
	// UsesRetention is set if retention was due before the test returned; see metadata.RetentionGate.
	UsesRetention bool
	// Archived describes the records that the share groups had archived when the test ended.
	Archived []string
	// NeverJoins has, by process, the groups that waited in vain for its first incarnation, and that
	// none of its incarnations has joined.
	NeverJoins map[string][]string
}

// Membership is a process in a group.
type Membership struct{ Process, Group string }
