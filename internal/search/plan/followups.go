package plan

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

const (
	// maxOvertaking bounds the crashes after other effects that are tried while one is unfinished.
	maxOvertaking = 3
	// Of the commits that overtake the effects of one run, maxUrgentCommits get a crash in the core,
	// and maxCommits get one at all.
	maxUrgentCommits, maxCommits = 8, 64
	// maxSkipped is the last occurrence after the startup to which the core moves a failure. See
	// nextRecord.
	maxSkipped = 4
)

// FollowUps extends a schedule that the application survived, given the steps of that run.
//
// If a step overtook the effect that the fault held or failed, a crash after that step may lose
// the effect. The crashes after commits are urgent. So is the first crash after another step, if the
// effect was held and no commit overtook it. The others, and the failure of the retry, are not.
//
// A stall ends at the first commit. Its follow-up is a hold, whose run shows the later ones.
func (c *Options) FollowUps(fired schedule.Schedule, visits []schedule.Visit) (urgent, others []schedule.Schedule) {
	final := []schedule.Kind{schedule.CrashAtProgress, schedule.TakePartitions, schedule.RestartBefore}
	if len(fired) != 1 || slices.Contains(final, fired[0].Kind) {
		return nil, nil
	}
	f := fired[0]
	var effect []schedule.Visit
	if i := slices.IndexFunc(visits, func(v schedule.Visit) bool { return v.Step == f.Step }); i >= 0 {
		effect = visits[i : i+1]
	}
	if f.Kind == schedule.Hold {
		return c.laterCrashes(fired, effect, nil)
	}

	urgent = c.nextRecord(f, visits)
	overtaking := c.overtaking(f.Step, visits)
	for i, v := range overtaking {
		pair := schedule.Schedule{f, {Kind: schedule.CrashAfter, Step: v.Step}}
		switch {
		case v.Advances && f.Kind == schedule.Stall: // the stall has crashed there
		// After an error, an application moves on to other calls in the normal course.
		case i == 0 && (v.Advances || f.Kind == schedule.Stall || f.Kind == schedule.Delay):
			urgent = append(urgent, pair)
		default:
			others = append(others, pair)
		}
	}
	if f.Kind != schedule.Stall {
		crashes, rest := c.laterCrashes(fired, effect, overtaking)
		if earliest := len(crashes) - 1; earliest > 0 && isRepeatedExchange(f.Step) {
			// Its retry has another name on the new connection, so later commits only seem to overtake
			// it. The core has several such exchanges, and would grow by half.
			crashes, rest = crashes[earliest:], slices.Concat(crashes[:earliest], rest)
		}
		urgent, others = append(urgent, crashes...), append(others, rest...)
	} else if len(effect) > 0 && len(effect[0].OvertakenBy) > 0 && c.MaxFaults > 1 {
		f.Kind = schedule.Hold
		return append(urgent, schedule.Schedule{f}), others
	}
	return urgent, append(c.failedRetry(f, visits), others...)
}

// nextRecord moves a single failure to the next occurrence of its effect, if the application went on
// after it and a restart made up for it. The record may then have been the last of its partition, so
// that no commit could pass over it.
func (c *Options) nextRecord(f schedule.Fault, visits []schedule.Visit) []schedule.Schedule {
	failsOnce := f.Kind.RejectsOnce() || (f.Kind == schedule.DropConnection && f.Step.API == fakekafka.External)
	if !failsOnce || occurrenceAfterStartup(f.Step, visits) >= maxSkipped {
		return nil
	}
	later := slices.DeleteFunc(slices.Clone(visits), func(v schedule.Visit) bool {
		sameName := v.Process == f.Step.Process && v.API == f.Step.API && v.Resource == f.Step.Resource
		return !sameName || v.Occurrence < f.Step.Occurrence
	})
	if len(later) < 3 {
		return nil
	}
	failed, next, last := later[0], later[1], later[len(later)-1]
	if next.Incarnation != failed.Incarnation || last.Incarnation == failed.Incarnation || !c.allows(f.Kind, next) {
		return nil
	}
	return []schedule.Schedule{{{Kind: f.Kind, Step: next.Step}}}
}

// occurrenceAfterStartup returns the occurrence of a step, without those that preceded the first
// records of its process. A step that itself preceded them keeps its occurrence.
func occurrenceAfterStartup(step schedule.Step, visits []schedule.Visit) int {
	atStartup := 0
	for _, v := range visits {
		switch {
		case v.Step == step:
			return step.Occurrence
		case v.Process == step.Process && schedule.IsFetch(v.API):
			return step.Occurrence - atStartup
		case v.Name() == step.Name():
			atStartup = v.Occurrence
		}
	}
	return step.Occurrence
}

// failedRetry returns the schedule in which the retry has the same fault. The retry is the next step
// with the same name, and with the same content if the fault names that.
func (c *Options) failedRetry(f schedule.Fault, visits []schedule.Visit) []schedule.Schedule {
	for _, v := range visits {
		retry := f
		if retry.Step.Occurrence++; f.Call.Nth > 0 {
			retry.Step.Occurrence = v.Occurrence
			retry.Call.Nth++
		}
		if f.Kind.Spec().Retried && v.Step == retry.Step && (f.Call.Nth == 0 || v.Call == retry.Call) && c.allows(f.Kind, v) {
			return []schedule.Schedule{{f, retry}}
		}
	}
	return nil
}

// overtaking returns the first step of each name that overtook an effect, with commits first.
func (c *Options) overtaking(effect schedule.Step, visits []schedule.Visit) (found []schedule.Visit) {
	for _, v := range visits {
		sameName := func(o schedule.Visit) bool { return o.API == v.API && o.Resource == v.Resource }
		switch {
		case v.Overtakes != effect || !v.Advances && !schedule.IsEffect(v.API) || !c.allows(schedule.CrashAfter, v):
		case slices.ContainsFunc(found, sameName):
		case v.Advances:
			found = slices.Insert(found, 0, v)
		case len(found) < maxOvertaking:
			found = append(found, v)
		}
	}
	return found
}

// laterCrashes adds to a schedule a crash after each commit that overtook one of the effects, except
// for the commits that have a crash already. The search cannot tell which record an effect belongs
// to. The latest commit comes first, because it covers the most records, whatever their order was.
func (c *Options) laterCrashes(fired schedule.Schedule, effects, planned []schedule.Visit) (urgent, others []schedule.Schedule) {
	held := len(fired) > 0 && fired[0].Kind == schedule.Hold // a stall needs no permission to crash
	var commits []schedule.Commit
	seen := map[schedule.Step]bool{}
	for _, effect := range effects {
		all := effect.OvertakenBy
		if held && len(all) > 1 {
			all = all[1:] // the stall has crashed at the first
		}
		for _, commit := range slices.Backward(all[max(0, len(all)-maxCommits):]) {
			at := schedule.Visit{Step: cmp.Or(commit.Step, commit.Progress)}
			switch {
			case seen[commit.Progress] || len(commits) == maxCommits:
			case slices.ContainsFunc(planned, func(v schedule.Visit) bool { return v.Step == commit.Step }):
			case held || c.allows(schedule.CrashAfter, at):
				seen[commit.Progress], commits = true, append(commits, commit)
			}
		}
	}
	for _, commit := range commits {
		if fired.HasStep(commit.Progress) {
			continue
		}
		crash := append(slices.Clip(fired), schedule.Fault{Kind: schedule.CrashAtProgress, Step: commit.Progress})
		if commit.Doubtful || len(urgent) == maxUrgentCommits {
			others = append(others, crash)
		} else {
			urgent = append(urgent, crash)
		}
	}
	return urgent, others
}
