package servicetest

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/servicetest/internal/report"
)

// This file logs what can go wrong in production although the test passes.

// The format of a risk is also its kind.
const (
	lateCommitRisk = "a former owner has committed after a rebalance, so a restart can repeat input: %s"
)

// logRisk logs each kind of risk once, and keeps it for the list at the end of Run.
func (b *testbed) logRisk(format string, args ...any) {
	if !b.hasRisk(format) {
		risk := report.Risk{Kind: format, Text: fmt.Sprintf(format, args...)}
		b.risks = append(b.risks, risk)
		b.t.Log("servicetest: risk: " + risk.Text)
	}
}

func (b *testbed) hasRisk(format string) bool {
	return slices.ContainsFunc(b.risks, func(r report.Risk) bool { return r.Kind == format })
}

// logFinalRisks logs the risks that any run can show.
func (b *testbed) logFinalRisks() {
	// A late commit can also follow one of its own instance, if that has several members.
	if text := b.evidence().CommitOutOfOrder(); text != "" && !b.hasRisk(lateCommitRisk) {
		b.logRisk("commits are out of order, so a restart can repeat input: %s", text)
	}
	if topic, acks := b.observer.WeakRetryTopic(); topic != "" {
		b.logRisk("the service writes with acks=%d to %s, which it also reads, so the failure of a leader can lose input", acks, topic)
	}
}
