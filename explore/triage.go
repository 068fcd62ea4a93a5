package explore

import (
	"regexp"
	"slices"
	"strings"
	"time"
)

// confirmations is how many replays in a row must fail to confirm a failure.
const confirmations = 3

// investigate files a failed run under its cause. The first schedule of a cause is shrunk and
// replayed. A later one replaces it if it replays more reliably.
func (s *search) investigate(res result) {
	s.triage.Lock()
	defer s.triage.Unlock()
	// Only this function changes Failures, so it may read them without s.mu.
	cause := res.cause()
	i := slices.IndexFunc(s.report.Failures, func(f Failure) bool { return f.cause == cause })
	found := Failure{Schedule: res.fired}
	if i < 0 || !s.report.Failures[i].Confirmed {
		found = s.confirm(s.shrink(res))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if found.Confirmed {
		s.confirmed++
	}
	if i < 0 {
		s.report.Failures = append(s.report.Failures, found)
		return
	}
	known := &s.report.Failures[i]
	if found.reproduced > known.reproduced {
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
	for i := 0; i < len(res.fired) && s.canRepeat(res); i++ {
		if smaller := s.run(slices.Delete(slices.Clone(res.fired), i, i+1)); smaller.cause() == res.cause() {
			res, i = smaller, -1
		}
	}
	return res
}

func (s *search) confirm(res result) Failure {
	f := Failure{
		Schedule: res.fired, Site: res.failure.site, Message: res.failure.text, Timeline: res.timeline, Log: res.logs,
		cause: res.cause(), test: s.t.Name(),
	}
	for range confirmations {
		if !s.canRepeat(res) {
			break
		}
		if again := s.run(f.Schedule); !again.cut {
			f.replays++
			if again.cause() == f.cause {
				f.reproduced++
			}
		}
	}
	f.Confirmed = f.reproduced == confirmations
	return f
}

// canRepeat reports whether MaxTime allows another run like this one. Quick runs are always allowed.
func (s *search) canRepeat(res result) bool {
	return res.took < max(time.Second, s.MaxTime/10) || time.Since(s.began)+res.took < s.MaxTime
}

var variablePart = regexp.MustCompile(`"(\\.|[^"\\])*"|0x[0-9a-f]+|[0-9]+`)

// cause identifies how a run failed: by the assertion's line, or else by the first line of the
// message without its names and numbers. It is empty if the run did not fail.
func (r result) cause() string {
	switch {
	case r.failure == nil:
		return ""
	case r.failure.site != "":
		return r.failure.site
	}
	first, _, _ := strings.Cut(r.failure.text, "\n")
	return "message: " + variablePart.ReplaceAllString(first, "_")
}
