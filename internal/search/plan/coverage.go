package plan

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file finds out from the steps of a run what it could not show.

// AllowsParking reports whether the application may respond to a fault by parking a record in a place
// that the scenario does not check. That is so for the errors that the default faults imply, unless a
// promise says what must happen to a rejected record. A scenario that lists the kind asks for a verdict.
func (c *Options) AllowsParking(f schedule.Fault) bool {
	kind := f.Kind.Selectable()
	isUnpromised := kind.RejectsRecords() && !slices.Contains(c.Promised, f.Step.Resource)
	return (kind == schedule.HTTPError || isUnpromised) && c.hasDefaults() && !slices.Contains(c.Faults, kind)
}

// NewCall returns the name of an External step that followed a fault, may change something, and is not
// among the steps of the run without faults. It returns "" if there is none.
func NewCall(visits, clean []schedule.Visit) string {
	usual := map[schedule.Step]bool{}
	for _, v := range clean {
		usual[nameInAnyProcess(v.Step)] = true
	}
	for _, v := range visits {
		if v.API == fakekafka.External && v.Recovering && !isRead(v) && !usual[nameInAnyProcess(v.Step)] {
			return v.Resource
		}
	}
	return ""
}

// writesOf returns the names of the steps by which a visit may change something. They have no
// process, because another instance may get the records.
func writesOf(v schedule.Visit) (names []schedule.Step) {
	if !schedule.IsEffect(v.API) || isRead(v) {
		return nil
	}
	for _, part := range v.Parts {
		names = append(names, nameInAnyProcess(part))
	}
	return append(names, nameInAnyProcess(v.Step))
}

func nameInAnyProcess(s schedule.Step) schedule.Step {
	return schedule.Step{API: s.API, Resource: s.Resource}
}

// NothingFollowed reports whether a consumer got only one batch from each partition, and repeated its
// failed write after a restart. It may have stopped at the error, or skipped the records.
func NothingFollowed(write schedule.Step, visits []schedule.Visit) bool {
	consumes, failedIn := false, 0
	for _, v := range visits {
		switch {
		case v.Process != write.Process:
		case v.Continues && (failedIn == 0 || v.Incarnation == failedIn):
			return false // a client may fetch the next batch before the write
		case failedIn == 0 && v.Reaches(write):
			failedIn = v.Incarnation
		case failedIn == 0:
			consumes = consumes || v.API == fakekafka.Fetch
		case v.Incarnation > failedIn && slices.Contains(writesOf(v), nameInAnyProcess(write)):
			return consumes
		}
	}
	return false
}
