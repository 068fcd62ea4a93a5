package judge

import (
	"errors"
	"fmt"
	"slices"
)

// This file decides when a run ends. The condition depends on how the application commits:
//
//   - It commits its input: the cluster is idle and no record is missing. See decideCaughtUp.
//   - It never commits a changelog that it is assigned (Quix Streams): the other topics have no
//     lag, no record is missing, and the application is idle. See stillBehind and mayWorsen.
//   - It does not repeat a failed commit (KafkaJS): it has fetched all input again, no record is
//     missing, and it has been idle for longer than its commit timer. See decideLagAfterFault.
//   - It has a lag even without faults, for example because its offsets are in a database: it has
//     fetched all input, no record is missing, and it is idle. See decideUsualLag.
//
// periods.go computes how long it must be idle, and testdata has a script for each case.

// decision says whether a run is over, and why.
type decision int

const (
	notYet      decision = iota
	needsResult          // the caller must check the result, and ask again
	caughtUp             // the applications have committed their input, or have exited
	byResult             // they have a lag, but are done with their input
	stalled              // they have done neither within the limit
	abandoned            // nothing waits for the run any more
)

// decide returns whether the run is over. It returns needsResult only if r is unknown.
func (f *facts) decide(r result) decision {
	switch {
	case f.exited && (!f.command || f.behind == nil):
		return caughtUp
	case f.exited && f.foundNoInput():
		return byResult
	case f.behind == nil:
		return f.decideCaughtUp(r)
	case f.expired():
		return f.decideLagAtLimit(r)
	case f.exited: // the command starts its jobs again
		return notYet
	case f.firstRun: // only the limit can show that a lag is usual
		return notYet
	case f.pace.byResult:
		return f.decideUsualLag(r)
	}
	return f.decideLagAfterFault(r)
}

// decideCaughtUp waits for the output that may follow the last commit.
func (f *facts) decideCaughtUp(r result) decision {
	switch {
	case f.expired():
		return caughtUp
	case r == unknown:
		return needsResult
	case r == complete && !f.mayWorsen(), f.isFinal(r):
		return caughtUp
	}
	return notYet
}

// decideUsualLag is for applications that also had a lag at the end of the first run.
func (f *facts) decideUsualLag(r result) decision {
	switch {
	case !f.hasAllInput() || f.idleTime() < f.extendForFault(f.quietPeriod()):
		return notYet
	case r == unknown:
		return needsResult
	case f.isFinal(r):
		return byResult
	}
	return notYet
}

// decideLagAfterFault is for applications that caught up in the first run. Some clients repeat a
// failed commit only with their next records, which loses nothing.
func (f *facts) decideLagAfterFault(r result) decision {
	switch {
	case len(f.pending) == f.faults: // no fault has kept them from committing
		return notYet
	case !f.hasAllInput() || f.idleTime() < f.extendForFault(f.commitTimeout()):
		return notYet
	case r == unknown:
		return needsResult
	case r == complete:
		return byResult
	}
	return notYet
}

// decideLagAtLimit distinguishes applications that are done despite a lag from those that are stuck.
func (f *facts) decideLagAtLimit(r result) decision {
	looksDone := !f.firstRun && f.idleTime() >= f.minQuietPeriod()
	endsAsUsual := looksDone && f.pace.byResult && f.hasAllInput()
	switch {
	case f.command && !looksDone: // a Go test, in contrast, has waited for what it needs
		return stalled
	case f.command && endsAsUsual: // requireResult is about to run the check
		return byResult
	case r == unknown:
		return needsResult
	case r == complete || endsAsUsual:
		return byResult
	}
	return stalled
}

// isFinal reports whether the applications have been idle for so long that r will not change.
func (f *facts) isFinal(r result) bool {
	if r == complete {
		return f.idleTime() >= f.quietPeriod()
	}
	return r == failed || f.idleTime() >= f.resultTimeout(r)
}

// mayWorsen reports whether a complete result needs a quiet period, although the applications have
// caught up.
func (f *facts) mayWorsen() bool {
	_, fault := f.dueFault()
	mayStillWork := f.firstRun || len(f.pace.uncommitted) > 0 || (f.command && f.pace.late)
	mayDuplicate := f.faults > 0 && slices.Contains(f.guarantees, ExactlyOnce)
	mayOverwrite := slices.Contains(f.guarantees, LastPerKey)
	return fault.late || mayStillWork || mayDuplicate || mayOverwrite
}

// hasAllInput reports whether the applications have received all the input that they are going to.
func (f *facts) hasAllInput() bool {
	neverFetchesAll := f.pace.byResult && !f.pace.fetchedAll
	return f.fetchedAll || (neverFetchesAll && !f.starting)
}

// foundNoInput reports whether jobs that do not commit have fetched, and received nothing.
func (f *facts) foundNoInput() bool {
	lagIsUsual := f.pace.byResult || (f.firstRun && f.neverCommitted())
	return lagIsUsual && f.fetchedAll && f.usage.fetched && !f.usage.received
}

// neverCommitted reports whether all lag is in topics of which the group has committed nothing. A
// group without members and commits has no known lag.
func (f *facts) neverCommitted() bool {
	if len(f.lags) == 0 {
		return len(f.usage.groups) > 0 && !f.committed
	}
	return !slices.ContainsFunc(f.lags, func(l lag) bool { return l.topicCommits })
}

// stillBehind returns why the applications have not caught up, or nil. It corrects err, the result of
// a wait for an idle cluster, with what has happened since and with what the first run has shown.
func (f *facts) stillBehind(err error, lagGrew bool) error {
	switch {
	case f.starting:
		return errors.New("it has not begun to consume")
	case f.command && len(f.usage.groups) < f.pace.groups:
		return fmt.Errorf("it uses %d of the %d groups that it used without faults", len(f.usage.groups), f.pace.groups)
	case err == nil && lagGrew && !f.exited:
		return errors.New("it has new input")
	case len(f.pace.uncommitted) > 0 && len(f.lags) == 0 && f.assigned: // only changelogs have a lag
		return nil
	}
	return err
}

// timedOut reports whether the judge has given up on the run, so that more time might have changed
// its result.
func (f *facts) timedOut(end decision, r result) bool {
	switch {
	case end == stalled:
		return true
	case f.exited:
		return false
	case r == failing || r == failed:
		return end == byResult // no commit shows that the work is done
	}
	return r == incomplete
}
