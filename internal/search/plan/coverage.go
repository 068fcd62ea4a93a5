package plan

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file finds out from the steps of a run what it could not show.

// Unrejected returns the sorted topics whose writes the search would reject if they had a promise, and
// never rejects.
func (c *Options) Unrejected(visits []schedule.Visit) (topics []string) {
	isRejected := map[string]bool{}
	for _, v := range visits {
		if v.API != fakekafka.Produce {
			continue
		}
		for _, step := range append([]schedule.Step{v.Step}, v.Parts...) {
			v.Step = step
			promised := *c
			promised.Promised = []string{step.Resource}
			if promised.allows(schedule.PermanentError, v) {
				topics = append(topics, step.Resource)
			}
			for _, k := range []schedule.Kind{schedule.PermanentError, schedule.RejectedWrite, schedule.RejectedPartition} {
				isRejected[step.Resource] = isRejected[step.Resource] || c.allows(k, v)
			}
		}
	}
	slices.Sort(topics)
	return slices.DeleteFunc(slices.Compact(topics), func(topic string) bool { return isRejected[topic] })
}

// MayHaveParked returns a write that followed an HTTPError and that the run without faults did not
// have. It returns "" if there is none, or if the scenario lists that kind.
func (c *Options) MayHaveParked(fired schedule.Schedule, visits []schedule.Visit, clean []schedule.Visit) string {
	if !c.Command || !fired.HasKind(schedule.HTTPError) || slices.Contains(c.Faults, schedule.HTTPError) {
		return ""
	}
	usual := map[schedule.Step]bool{}
	for _, v := range clean {
		for _, name := range writesOf(v) {
			usual[name] = true
		}
	}
	for _, v := range visits {
		for _, name := range writesOf(v) {
			if v.Recovering && !usual[name] {
				return name.Resource
			}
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
