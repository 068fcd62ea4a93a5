package search

import "github.com/fakekafka/fakekafka/internal/search/cause"

// diagnose returns the cause of a failed run and its remedy, or empty strings.
//
// An assertion of the user's own may be about anything, so its cause is checked with one more run
// that has a similar but harmless fault. Most applications may repeat a step, so a repeat is blamed
// only if that run passes. A loss is blamed unless that run fails without one.
func (s *search) diagnose(res result) (text, remedy string) {
	symptom := res.Failure.Symptom
	found := cause.Explain(symptom, res.Fired.Faults(), res.Visits, res.evidence, s.clean)
	if found.Kind == cause.Unknown || !symptom.Opaque {
		return found.Text, string(found.Remedy)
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
		return "", ""
	}
	return found.Text, string(found.Remedy)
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
