package diagnose

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/check/timeline"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file explains why a group has not read its input.

// Lag is what package progress has found out about a group's lag. Each text is one line.
type Lag struct {
	Total   int64
	Unowned map[string][]int32 // the partitions with lag and no owner, except those in Dropped
	Dropped []string           // topics that no member subscribes to
	Skipped []string           // skipped records that no commit has passed
	Short   []string           // commits that are one short
	Unread  []string           // records that their owner has not fetched, or is not known to have
	Ignored []string           // the advice to use Only
	AllSent bool               // the group has been sent all records of its lag
	// Explained means that Dropped, Skipped and Short account for all of the lag.
	Explained bool
}

// Causes returns the causes that need no other facts. They are the only ones on a real cluster.
func (l Lag) Causes() []Cause {
	return []Cause{
		Certain.Of("topics", l.Dropped...), Certain.Of("partitions", l.Skipped...), Possible.Of("", l.Short...),
		Possible.Of("members", l.Unread...), Possible.Of("", l.Ignored...),
	}
}

// unreadInput returns the causes for a wait for Commits or Records.
func (g groupFacts) unreadInput(w Wait) []Cause {
	lag := g.Lag(g.id)
	if w.For == Commits && w.Group == "" && lag.Total == 0 {
		return nil
	}
	all := []Cause{g.unowned(lag), g.unfinishedRebalance(), g.emptyInput(w)}
	if w.For == Records {
		return append(all, g.skipped(w), Possible.Of("topics", lag.Dropped...), Possible.Of("members", lag.Unread...), g.position(lag))
	}
	if g.state.Protocol == groupstate.Share { // its skipped records do not count as lag
		all = append(all, g.skipped(w))
	}
	if !w.AcceptsOnly {
		lag.Ignored = nil
	}
	if g.Broker.Faults.HasBacklog(journal.RequestQuery{Group: g.id}) {
		lag.Short = nil // the last commit may be waiting
		return append(all, lag.Causes()...)
	}
	return slices.Concat(all, lag.Causes(), []Cause{g.missingCommits(lag), g.position(lag)})
}

// SkipText describes skipped records, with the cause and the remedy if the owner moved to the log end.
func SkipText(f ledger.Finding, library *clientprofile.Library) string {
	switch {
	case f.AtLatest:
		return display.OneLine(f.Text) + earliestAdvice(library)
	case f.BySeek:
		return display.OneLine(f.Text) + "; the owner has moved to the log end without asking for its committed offset, as a seek does; " +
			"a client looks that end up later, so produce only once the group is fetching"
	}
	return display.OneLine(f.Text)
}

func earliestAdvice(library *clientprofile.Library) string {
	return "; a new group reads existing records only with auto.offset.reset=earliest" + library.Spelling(clientprofile.StartAtEarliest)
}

// skipped lists the input that the group has passed over, even if it has committed since.
func (g groupFacts) skipped(w Wait) Cause {
	var hints []string
	g.Broker.Loop.Inspect(func() {
		hints = g.Broker.Shares.Skipped(g.id, nil)
		past, _ := g.Broker.Groups.Ledger().Group(g.id)
		for _, f := range past.Skipped() {
			if !f.Uncertain && f.Topic != w.Topic {
				hints = append(hints, SkipText(f, g.library(f.Client)))
			}
		}
	})
	return Certain.Of("partitions", hints...)
}

// unowned lists the partitions with lag and no owner.
func (g groupFacts) unowned(lag Lag) Cause {
	var hints []string
	for _, topic := range sorted.Keys(lag.Unowned) {
		text := fmt.Sprintf("%s %s has lag and no owner: ", display.Name(topic), textfmt.Ranges(lag.Unowned[topic]))
		switch {
		case len(g.state.Members) == 0 && g.lastDeparture() == "": // its consumers may assign partitions themselves
		case len(g.state.Members) == 0:
			hints = append(hints, text+"the group has no members"+g.lastDeparture())
		case groupstate.Settled(g.state):
			hints = append(hints, text+g.whyUnassigned(topic, lag.Unowned[topic]))
		default:
			hints = append(hints, text+"the group is rebalancing")
		}
	}
	// This follows from another cause, which should come first, unless the assignment is at fault.
	if !groupstate.Settled(g.state) {
		return Possible.Of("topics", hints...)
	}
	return Certain.Of("topics", hints...)
}

// lastDeparture returns a clause about how the last member went, or "".
func (g groupFacts) lastDeparture() string {
	for _, e := range slices.Backward(g.events) {
		if e.Kind == groups.EventLeft || e.Kind == groups.EventExpired || e.Kind == groups.EventEvicted {
			return fmt.Sprintf("; at %s, %s %s", g.timeOf(e.At), display.Name(e.ClientID), display.OneLine(timeline.Describe(e)))
		}
	}
	return ""
}

// whyUnassigned says why a settled group has no owner for some partitions.
func (g groupFacts) whyUnassigned(topic string, partitions []int32) (text string) {
	text = "the assignment leaves it out"
	g.Broker.Loop.Inspect(func() {
		past, _ := g.Broker.Groups.Ledger().Group(g.id)
		activeSince, _ := past.Ownership.MetadataVersions()
		if unseen := unseenSubscription(g.state, past, topic); unseen != "" {
			text = unseen
		} else if p := g.Broker.Meta.Load().Partition(topic, slices.Max(partitions)); p != nil && p.Created > activeSince {
			text = "it was created after the group had started" + RefreshClause(g.Broker.Journal, g.state, past, topic)
		}
	})
	return text
}

// RefreshClause says when a classic group assigns the new partitions of a topic, as far as that is
// known. It returns "" for the other protocols. It runs on the loop.
func RefreshClause(j *journal.Journal, s groups.State, past *ledger.Group, topic string) string {
	if unseen := unseenSubscription(s, past, topic); unseen != "" {
		return "; " + unseen
	}
	leader, hasLeader := leaderOf(s)
	// KafkaJS's assignor is not in AssignsAll, because that list also decides when waits pass.
	assignsNewPartitions := AssignsAll(s.Assignor) || s.Assignor == "RoundRobinAssigner"
	if s.Protocol != groupstate.Classic || !hasLeader || !assignsNewPartitions {
		return ""
	}
	if !slices.Contains(leader.Subscribed, topic) {
		return "; the group's leader computes the assignment, and does not subscribe to this topic"
	}
	const refreshes = "assigns new partitions after its next metadata refresh, by default within 5 to 10 minutes (metadata.max.age.ms)"
	kafkaGo := "kafka-go does not join again for a new topic: create the topics before you start the consumer"
	if past.Ownership.HasOwned(topic) {
		kafkaGo = "kafka-go notices new partitions only with WatchPartitionChanges"
	}
	switch library := j.Clients.Library(s.ID, leader.ClientID); {
	case library.Has(clientprofile.IgnoresNewTopics):
		return "; " + kafkaGo
	case library == nil && past.Traits(s.Leader).Has(clientprofile.IgnoresNewTopics):
		return "; the leader's library is unknown: " + kafkaGo + "; any other " + refreshes + library.Spelling(clientprofile.Refresh)
	default:
		return "; the group's leader " + refreshes + library.Spelling(clientprofile.Refresh)
	}
}

func leaderOf(s groups.State) (groups.MemberState, bool) {
	for _, m := range s.Members {
		if m.ID == s.Leader {
			return m, true
		}
	}
	return groups.MemberState{}, false
}

// unfinishedRebalance lists the live members that a rebalance waits for.
func (g groupFacts) unfinishedRebalance() Cause {
	var hints []string
	for _, m := range g.state.Members {
		_, isSilent := g.silent[m.ID]
		switch {
		case isSilent || m.ParkedIn != "" || len(g.state.HeldAt) > 0:
		case Waiting(g.state, m) != "":
			hints = append(hints, "a rebalance is in progress, and "+g.label(m)+strings.TrimPrefix(Waiting(g.state, m), ","))
		case len(m.Revoking) > 0:
			hints = append(hints, fmt.Sprintf("a rebalance is in progress, and %s has not revoked %s", g.label(m), timeline.Partitions(m.Revoking)))
		}
	}
	return Possible.Of("members", hints...)
}

// emptyInput reports a group that has had nothing to read.
func (g groupFacts) emptyInput(w Wait) Cause {
	written, empty := g.Broker.Meta.Load().ApplicationTopics(g.Scope)
	truncated := g.latestByTopic(journal.RecordsTruncated) // their logs can be empty again
	empty = slices.DeleteFunc(empty, func(topic string) bool {
		_, hadRecords := truncated[topic]
		return !g.topics[topic] || hadRecords
	})
	if len(empty) == 0 || len(empty) < len(g.topics) {
		return Cause{}
	}
	text := "its members read only " + quoteSome(empty) + ", to which nothing was produced"
	if written = slices.DeleteFunc(written, func(topic string) bool { return topic == w.Topic }); len(written) > 0 {
		text += "; records are in " + quoteSome(written)
	}
	return Possible.Of("", text)
}
