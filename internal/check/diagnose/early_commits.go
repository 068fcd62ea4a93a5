package diagnose

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

const keepTimersAdvice = "pass fakekafka.KeepTimers() to ClientConfig"

// EarlyCommitHints explains the findings that Java's automatic commits can cause under KIP-848. An
// application that handles records in the background has the same findings, so the hint has a condition.
func (g Group) EarlyCommitHints(findings []ledger.Finding) []string {
	mayBeClients := func(f ledger.Finding) bool {
		return f.HandledLate && g.Broker.Journal.AutoCommits.Of(g.id, f.Client).KIP848 &&
			g.library(f.Client).Has(clientprofile.CommitsDuringPoll)
	}
	i := slices.IndexFunc(findings, mayBeClients)
	if i < 0 || g.Searching { // a search forces such commits itself
		return nil
	}
	client := findings[i].Client
	return []string{fmt.Sprintf("%s uses Java's automatic commits, which under KIP-848 can include the records of the "+
		"current poll; the adapter's auto.commit.interval.ms of %s makes that frequent; "+
		"if the handler finishes all records before the next poll, %s",
		display.Name(client), g.Broker.Journal.AutoCommits.Of(g.id, client).Interval, keepTimersAdvice)}
}
