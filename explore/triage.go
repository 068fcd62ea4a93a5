package explore

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/explore/internal/report"
	"github.com/fakekafka/fakekafka/explore/internal/schedule"
)

// confirmations is how many replays in a row must fail to confirm a failure.
const confirmations = 3

// investigate files a failed run under its cause. The first schedule of a cause is shrunk and
// replayed. A later one replaces it if it replays more reliably.
func (s *search) investigate(res result) {
	s.triage.Lock()
	defer s.triage.Unlock()
	// Only this function changes Failures, so it may read them without s.mu.
	cause := res.signature()
	i := slices.IndexFunc(s.report.Failures, func(f report.Finding) bool { return f.Signature == cause })
	found := report.Finding{Schedule: res.Fired}
	if i < 0 || !s.report.Failures[i].Confirmed {
		s.status("shrinking and confirming a failure: " + res.story())
		res = s.shrink(res)
		if found = s.confirm(res); !found.Confirmed {
			found = s.stabilize(found, res)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if found.Confirmed {
		s.confirmed++
		s.status("confirmed: " + found.Schedule.String())
	}
	if i < 0 {
		s.report.Failures = append(s.report.Failures, found)
		return
	}
	known := &s.report.Failures[i]
	if found.Reproduced > known.Reproduced {
		found.Similar = known.Similar
		*known, found = found, *known
	}
	if len(found.Schedule) > 0 && !slices.Equal(found.Schedule, known.Schedule) {
		known.Similar = append(known.Similar, found.Schedule)
	}
}

// shrink removes faults until each remaining one is needed. It also tries the empty schedule,
// which exposes a test that is flaky or keeps state between runs.
func (s *search) shrink(res result) result {
	for i := 0; i < len(res.Fired) && s.canRepeat(res); i++ {
		fewer := slices.Delete(slices.Clone(res.Fired), i, i+1)
		s.mu.Lock()
		survived := s.tried[hash(fewer)] == passed
		s.mu.Unlock()
		if survived && res.TimedOut && !res.inBubble { // it could only fail because of the shorter wait
			continue
		}
		if smaller := s.rerun(fewer, res); smaller.signature() == res.signature() {
			res, i = smaller, -1
		}
	}
	return res
}

func (s *search) confirm(res result) report.Finding {
	f := s.finding(res)
	for range confirmations {
		if !s.canRepeat(res) {
			break
		}
		if again := s.rerun(f.Schedule, res); !again.Cut {
			f.Replays++
			if again.signature() == f.Signature {
				f.Reproduced++
			}
		}
	}
	f.Confirmed = f.Reproduced == confirmations
	return f
}

// stabilize handles a failure that depends on a race between a client's last retry and a commit.
// A crash after that commit loses the effect whichever wins.
func (s *search) stabilize(flaky report.Finding, res result) report.Finding {
	if len(res.Fired) != 1 || s.MaxFaults == 1 || !s.canRepeat(res) {
		return flaky
	}
	if urgent, _ := s.planner.FollowUps(res.Fired, res.Visits); len(urgent) > 0 {
		if again := s.rerun(urgent[0], res); again.signature() == res.signature() {
			if f := s.confirm(again); f.Reproduced > flaky.Reproduced {
				return f
			}
		}
	}
	return flaky
}

// rerun runs a schedule with the limits of a failed run. If that one has shown that the
// application gets stuck, the rerun does not wait as long again.
func (s *search) rerun(faults schedule.Schedule, like result) result {
	e := like.effort
	if like.TimedOut {
		e.Wait = s.shortWait()
	}
	return s.run(faults, e)
}

// canRepeat reports whether the budget allows another run like this one. The default budget always
// does, and quick runs are always allowed.
func (s *search) canRepeat(res result) bool {
	took := res.realTime
	if res.TimedOut && !res.inBubble {
		took = min(took, s.baseline.Took+s.shortWait())
	}
	return !s.ownTime || took < max(time.Second, s.MaxTime/10) || time.Since(s.began)+took < s.MaxTime
}
