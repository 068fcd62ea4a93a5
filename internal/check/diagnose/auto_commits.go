package diagnose

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

const keepTimersAdvice = "pass fakekafka.KeepTimers() to ClientConfig"

// AutoCommitHints explains the findings that a client's automatic commits can cause at the adapter's
// interval. A faulty application can have the same findings, so each hint has a condition.
func (g Group) AutoCommitHints(findings []ledger.Finding) []string {
	return append(g.earlyCommitHints(findings), g.overtakenCommitHints(findings)...)
}

// earlyCommitHints explains a commit that precedes the handler, as Java's can under KIP-848.
func (g Group) earlyCommitHints(findings []ledger.Finding) []string {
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
		"if the application finishes all records before it polls or commits, %s",
		display.Name(client), g.Broker.Journal.AutoCommits.Of(g.id, client).Interval, keepTimersAdvice)}
}

// overtakenCommitHints explains a backward commit of librdkafka that follows a coordinator's error.
// The client repeats a rejected commit, and queues further ones until it has found the coordinator.
func (g Group) overtakenCommitHints(findings []ledger.Finding) []string {
	for _, f := range findings {
		interval := g.Broker.Journal.AutoCommits.Of(g.id, f.Client).Interval
		if !f.Backwards || interval == 0 || !g.library(f.Client).Has(clientprofile.OverlapsCommits) {
			continue
		}
		if e, ok := g.coordinatorErrorBefore(f.Client, f.At); ok {
			return []string{fmt.Sprintf("the %s of %s had failed with %s; librdkafka then holds commits back, and newer "+
				"ones can overtake them; the adapter's auto.commit.interval.ms of %s makes that likely; "+
				"if the application commits no old offsets itself, %s",
				e.Key, display.Name(f.Client), e.Code, interval, keepTimersAdvice)}
		}
	}
	return nil
}

// rediscoveryLimit is how long a coordinator's error can explain a late commit. It allows for a busy
// machine.
const rediscoveryLimit = 10 * time.Second

// coordinatorErrorBefore returns an error that made a client look for the group's coordinator shortly
// before a time.
func (g Group) coordinatorErrorBefore(name string, at time.Time) (journal.ClientError, bool) {
	isCause := func(e journal.ClientError) bool {
		isRecent := !e.First.After(at) && at.Sub(e.At) < rediscoveryLimit
		return protocol.IsCoordinatorError(e.Code) && isRecent && e.Group == display.Bounded(g.id)
	}
	for client, all := range g.Broker.Journal.Clients.Errors(g.Scope) {
		if i := slices.IndexFunc(all, isCause); i >= 0 && client.Name == display.Bounded(name) {
			return all[i], true
		}
	}
	return journal.ClientError{}, false
}
