package diagnose

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file describes the commits of a group whose members are running.

// position says how far a group has come that has received all of its input. That shows that the
// cause is in the application, and whether the application is stuck or slow.
func (g groupFacts) position(lag Lag) Cause {
	latest := ""
	plain, transactional := g.CommitCounts() // without any, the test has set the offsets
	if !g.lastCommit.IsZero() && plain+transactional > 0 {
		latest = fmt.Sprintf("; its latest commit was %s ago", g.Broker.Clock.Now().Sub(g.lastCommit).Round(time.Millisecond))
	}
	switch {
	case g.live() == 0:
	case lag.Total > 0 && lag.AllSent:
		return Background.Of("", "its members have fetched all input, and have not committed "+textfmt.Count(int(lag.Total), "record")+latest)
	case lag.Total == 0 && !g.lastCommit.IsZero():
		text := "it has committed all of its input"
		idle := slices.DeleteFunc(slices.Clone(g.state.Members), func(m groups.MemberState) bool { return !groupstate.SamePartitions(m.Owned, nil) })
		if len(idle) > 0 {
			text += fmt.Sprintf(", with no partition for %d of its %d members", len(idle), len(g.state.Members))
		}
		return Background.Of("", text)
	}
	return Cause{}
}

// missingCommits explains why live members have not committed.
func (g groupFacts) missingCommits(lag Lag) Cause {
	if lag.Explained || g.live() == 0 || g.state.Protocol == groupstate.Share {
		return Cause{}
	}
	plain, transactional := g.CommitCounts()
	var parts []string
	if plain+transactional == 0 {
		parts = append(parts, "its clients have sent no commit yet"+g.endedTransactions())
	}
	// With exactly-once processing, the default interval is 100 ms.
	if groupstate.IsStreams(g.state) && lag.Total > 0 && transactional == 0 {
		parts = append(parts, "Kafka Streams commits every commit.interval.ms, which is 30 s by default")
	}
	if len(parts) == 0 {
		return Cause{}
	}
	return Possible.Of("", strings.Join(parts, "; "))
}

// endedTransactions returns a clause about the members' transactions, for a group without commits.
func (g groupFacts) endedTransactions() string {
	_, ends := g.Broker.Journal.Requests(journal.RequestQuery{Key: wire.EndTxn, Scope: g.Scope})
	names := display.NameCounts(g.state)
	for _, e := range ends {
		// Any producer may have a default ID.
		if names[e.Client] > 0 && !clientprofile.IsDefaultClientID(e.Client) {
			return fmt.Sprintf("; %s has ended a transaction without offsets of this group", display.Name(e.Client))
		}
	}
	return ""
}

// CommitCounts returns the numbers of commit requests that clients have sent for the group.
func (g Group) CommitCounts() (plain, transactional int) {
	plain, _ = g.Broker.Journal.Requests(journal.RequestQuery{Key: wire.OffsetCommit, Group: g.id})
	transactional, _ = g.Broker.Journal.Requests(journal.RequestQuery{Key: wire.TxnOffsetCommit, Group: g.id})
	return plain, transactional
}
