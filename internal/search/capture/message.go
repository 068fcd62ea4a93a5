package capture

import (
	"regexp"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/check/symptom"
)

// Message is a failure reported during a run.
type Message struct {
	Site    string // file:line of the assertion, if known
	Text    string
	Symptom symptom.Symptom
	err     error // set if the failure was reported as a single error value
	// HeldFor is set if the test's own goroutine reported it after a fault had kept it waiting so long.
	HeldFor time.Duration
	// ByUser means that the user's code has reported it, or has called the assertion that did.
	ByUser bool
}

// The texts of failures without a message.
const (
	calledFail    = "the test called Fail"
	calledFailNow = "the test called FailNow"
)

func (m *Message) isBare() bool { return m.Text == calledFail || m.Text == calledFailNow }

var variablePart = regexp.MustCompile(`"(\\.|[^"\\])*"|0x[0-9a-f]+|([0-9.]+([nµm]?s|m|h))+|[0-9]+`)

// Signature identifies a failure by the assertion's line, or else by the first line of its text
// without names and numbers.
func (m *Message) Signature() string {
	if m.Site != "" {
		return m.Site
	}
	first, _, _ := strings.Cut(m.Text, "\n")
	return "message: " + variablePart.ReplaceAllString(first, "_")
}
