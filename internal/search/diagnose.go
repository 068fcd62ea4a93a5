package search

import (
	"github.com/fakekafka/fakekafka/internal/search/cause"
	"github.com/fakekafka/fakekafka/internal/search/report"
)

// diagnose returns the cause of a failed run, or the zero value.
//
// An assertion of the user's own may be about anything, so its cause is checked with one more run
// that has a similar but harmless fault. Most applications may repeat a step, so a repeat is blamed
// only if that run passes. A loss is blamed unless that run fails without one.
func (s *search) diagnose(res result) cause.Cause {
	symptom := res.Failure.Symptom
	found := cause.Explain(symptom, res.Fired.Faults(), res.Visits, res.evidence, s.clean)
	if found.Kind == cause.Unknown || !symptom.Opaque {
		return found
	}
	stands := found.Kind != cause.Repeat
	if faults := cause.Control(res.Fired.Faults(), s.report.Steps); faults != nil && s.canRepeat(res) {
		switch control := s.rerun(faults, res); {
		case control.signature() == res.signature():
			again := cause.Explain(symptom, control.Fired, control.Visits, control.evidence, s.clean)
			stands = stands && again.Kind != cause.Unknown && again.Kind != cause.Repeat
		case control.Completes(faults):
			stands = stands || control.Failure == nil
		}
	}
	if !stands {
		return cause.Cause{}
	}
	return found
}

// similar describes a run that fails like a confirmed finding, without another run. For an assertion of
// the user's own it blames only a loss, and only if that finding has a cause too.
func (s *search) similar(res result) report.Finding {
	f, symptom := report.Finding{Schedule: res.Fired, Signature: res.signature()}, res.Failure.Symptom
	found := cause.Explain(symptom, res.Fired.Faults(), res.Visits, res.evidence, s.clean)
	if !symptom.Opaque || (found.Kind != cause.Repeat && s.report.Failures[s.known(res)].Cause != "") {
		setCause(&f, found)
	}
	return f
}

func setCause(f *report.Finding, c cause.Cause) {
	f.Cause, f.Remedy, f.CauseKind = c.Text, string(c.Remedy), int(c.Kind)
}

// recordIDs returns the ID of each topic's first promise.
func (s *search) recordIDs() map[string]string {
	ids := map[string]string{}
	for _, p := range s.Promises {
		if _, known := ids[p.Topic]; !known {
			ids[p.Topic] = p.ID
		}
	}
	return ids
}
