package diagnose

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/check/timeline"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// This file explains why a wait can fail for a correct application of librdkafka. auto_commits.go
// explains the findings of assertions.

// abandonedOffsetFetches lists the members that have no position, because their client has given up
// an OffsetFetch request.
func (g groupFacts) abandonedOffsetFetches() Cause {
	failures := g.failedOffsetFetches()
	var lines []string
	for _, m := range g.state.Members {
		failure, hasFailed := failures[display.Bounded(m.ClientID)]
		_, isSilent := g.silent[m.ID]
		if !hasFailed || isSilent || !g.library(m.ClientID).Has(clientprofile.AbandonsOffsetFetch) {
			continue
		}
		var unfetched map[string][]int32
		g.Broker.Loop.Inspect(func() {
			past, _ := g.Broker.Groups.Ledger().Group(g.id)
			unfetched = past.UnfetchedSince(m.ID, failure.At)
		})
		if len(unfetched) > 0 {
			lines = append(lines, fmt.Sprintf("%s does not read %s, because its OffsetFetch failed with %s at %s, "+
				"and librdkafka does not repeat that request; %s before a fault",
				g.label(m), timeline.Partitions(unfetched), failure.Code, g.timeOf(failure.At),
				g.Broker.Audience.Pick("call AwaitFetching", "wait until the group is fetching")))
		}
	}
	return Certain.Of("members", lines...)
}

// failedOffsetFetches returns, by client, the errors of the group's OffsetFetch requests that found no
// coordinator, unless a later request has succeeded.
func (g groupFacts) failedOffsetFetches() map[string]journal.ClientError {
	failures := map[string]journal.ClientError{}
	for client, all := range g.Broker.Journal.Clients.Errors(g.Scope) {
		for _, e := range all {
			hasNoCoordinator := e.Code == wire.NotCoordinator || e.Code == wire.CoordinatorNotAvailable
			if e.Key == wire.OffsetFetch && e.Group == display.Bounded(g.id) && hasNoCoordinator && !e.Passed {
				failures[client.Name] = e
			}
		}
	}
	return failures
}

// piledUpCommits lists the members that send automatic commits faster than a rule lets them through.
func (g groupFacts) piledUpCommits() Cause {
	var lines []string
	for _, m := range g.state.Members {
		interval := g.Broker.Journal.AutoCommits.Of(g.id, m.ClientID).Interval
		if interval == 0 || !g.library(m.ClientID).Has(clientprofile.OverlapsCommits) {
			continue
		}
		if delay := g.ongoingCommitDelay(m); delay > interval {
			lines = append(lines, fmt.Sprintf("the commits of %s pile up: each is delayed by %s, and librdkafka sends one "+
				"every %s, which is the adapter's auto.commit.interval.ms; %s", g.label(m), delay, interval, keepTimersAdvice))
		}
	}
	return Possible.Of("members", lines...)
}

// commitGrace is the longest time from the end of a delayed commit until the broker reads one that
// has piled up behind it. It allows for a busy machine.
const commitGrace = time.Second

// ongoingCommitDelay returns the delay that a rule adds to each commit of a member. It returns 0 if
// the member's commits have ended.
func (g groupFacts) ongoingCommitDelay(m groups.MemberState) time.Duration {
	_, commits := g.Broker.Journal.Requests(journal.RequestQuery{Key: wire.OffsetCommit, Group: g.id, Client: m.ClientID})
	if len(commits) == 0 {
		return 0
	}
	last := commits[len(commits)-1]
	delay := g.Broker.Faults.RepeatedDelay(wire.OffsetCommit, g.id, m.ClientID, last.Broker)
	if time.Since(last.At) > delay+commitGrace {
		return 0
	}
	return delay
}
