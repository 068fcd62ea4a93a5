package servecmd

import (
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// The text report is short, because a test runner's summary is just above it.
const (
	maxTextRows      = 12
	maxTextDiagnoses = 8
	maxJSONRows      = 200
)

// reportFailure prints the end of the timeline and the diagnoses after the command has failed.
func (s *session) reportFailure(of *server.Server, wasReset bool, code int) {
	timeline := func(rows int) string {
		return strings.TrimRight(core.Of(of.Cluster()).Timeline("", rows), "\n")
	}
	diagnoses := diagnosesOf(of.Cluster(), wasReset)
	if s.JSON {
		rows := strings.Split(timeline(maxJSONRows), "\n")
		of.Log.Error("the command failed", "exit_code", code, "timeline", rows, "diagnoses", diagnoses)
		return
	}
	s.Log.Flush()
	heading := of.Named(fmt.Errorf("the command exited with code %d", code))
	fmt.Fprintf(s.Stderr, "\nfakekafka: %s\n%s\n", display.OneLine(heading.Error()), timeline(maxTextRows))
	for _, text := range diagnoses[:min(len(diagnoses), maxTextDiagnoses)] {
		fmt.Fprintln(s.Stderr, "diagnosis:", text)
	}
	if omitted := len(diagnoses) - maxTextDiagnoses; omitted > 0 {
		fmt.Fprintf(s.Stderr, "… and %d more\n", omitted)
	}
	fmt.Fprintln(s.Stderr, "fakekafka: with -log-level debug, the log has every event and diagnosis")
}

// diagnosesOf returns the messages of a cluster's diagnoses. The first of each kind comes before
// the others, so that a frequent kind cannot displace a rare one from the report.
func diagnosesOf(k *fakekafka.Cluster, wasReset bool) []string {
	var first, others []string
	seen := map[fakekafka.DiagnosisKind]bool{}
	for _, d := range k.Diagnoses() {
		if seen[d.Kind] {
			others = append(others, d.Message)
		} else {
			first = append(first, d.Message)
		}
		seen[d.Kind] = true
	}
	hadClients := wasReset || seen[fakekafka.DiagnosisRejectedConnection] || k.Requests(fakekafka.AnyAPI).Count() > 0
	if !hadClients {
		first = append(first, "no client sent a request; does the command read KAFKA_BOOTSTRAP_SERVERS? "+
			"For a fixed port or another variable, see docs/replace-container.md")
	}
	return append(first, others...)
}
