package cause

import (
	"regexp"
	"strings"
)

// Symptom is what the message of a failure says is wrong. The zero value has no cause here.
type Symptom struct {
	topic                        string // empty if the message names none
	missing, repeated, reordered bool   // what may be wrong
	wrongValue                   bool   // a record may have a value that no run without faults writes
	// Opaque means that the assertion is the user's own, so it may be about anything.
	Opaque bool
}

var (
	brokenPromise = regexp.MustCompile(`^topic ([\w.-]+) breaks the promise ([\w-]+): ([\w ]+)`)
	wantedRecords = regexp.MustCompile(`^fakekafka: wanted (no more records in )?topic ([\w.-]+)(.*)`)
)

// SymptomOf reads a failure's message. The site is the line of the user's assertion, or empty.
func SymptomOf(site, message string) Symptom {
	if m := brokenPromise.FindStringSubmatch(message); m != nil {
		last, missing, surplus := m[2] == "last-per-key", m[3] == "records are missing", m[3] == "there are too many records"
		return Symptom{
			topic: m[1], missing: missing || last, repeated: surplus, reordered: m[3] == "records are out of order" || last,
			wrongValue: missing || surplus || last,
		}
	}
	if m := wantedRecords.FindStringSubmatch(message); m != nil {
		s := Symptom{topic: m[2], missing: true, repeated: true}
		switch how := m[3]; {
		case m[1] != "", strings.Contains(how, "at most once"):
			s.missing = false
		case strings.Contains(how, "at least once"):
			s.repeated = false
		default:
			s.reordered = strings.Contains(how, "in order")
		}
		return s
	}
	first, _, _ := strings.Cut(message, "\n")
	switch {
	case strings.HasPrefix(first, "fakekafka: ") && strings.Contains(first, "MarkHandled for every record"):
		repeated := strings.Contains(message, "handled more than once")
		return Symptom{missing: !repeated, repeated: repeated}
	case strings.HasPrefix(first, "the check command failed"), site != "" && !strings.Contains(message, "fakekafka: "):
		return Symptom{missing: true, repeated: true, Opaque: true}
	}
	return Symptom{}
}
