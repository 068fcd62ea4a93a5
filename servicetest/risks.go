package servicetest

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file logs what can go wrong in production although the test passes.

// The format of a risk is also its kind.
const lateCommitRisk = "a late commit has followed a rebalance or a failed commit, so a restart can repeat input: %s"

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

// checkRetryAcks checks the writes to the other topics that the service reads. After its commit, a retry
// topic has the only copy of an input. Acks cannot check that, because the probe may cause no retry.
func (b *testbed) checkRetryAcks() {
	if !b.service.runs("Acks") {
		return
	}
	for _, w := range b.observer.WeakWrites(b.checker.Inputs()) {
		if !w.HasInput { // it may be a check of the connection
			b.logRisk("the service writes with acks=%d to %s, which it also reads, so the failure of a leader can lose those records", w.Acks, w.Topic)
			continue
		}
		p := &report.Problem{
			Kind: verdict.Risk, Signature: "acks of " + w.Topic,
			Headline: fmt.Sprintf("the service writes input to its retry topic %s with acks=%d, so the failure of a leader can lose it; use acks=all",
				w.Topic, w.Acks),
		}
		adviseSkip("Acks", p)
		b.conclude(p)
	}
}
