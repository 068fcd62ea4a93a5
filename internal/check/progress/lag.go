package progress

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Partition is a group's progress on one partition.
type Partition struct {
	ledger.TopicPartition
	Committed int64 // the committed offset, or the start offset of a share group; -1 for none
	End       int64
	Lag       int64

	position   ledger.Position
	unfinished int64 // the part of Lag that a share group has been offered
	withheld   bool  // an open transaction keeps records from the group
}

// Lag is a group's progress on all that it reads.
type Lag struct {
	Total      int64       // -1 if the checker is limited to a topic that the group does not read
	Partitions []Partition // sorted
	// Unknown says why Total does not show whether the group is caught up, or is empty.
	Unknown string

	g      group
	topics map[string]bool // those that it covers
}

// Exact is the limit with which Lag counts all records.
const Exact = math.MaxInt64

// Lag returns a group's lag. Counting records takes time, so it stops once the total exceeds limit.
func (c *Checker) Lag(id string, limit int64) Lag { return c.lag(id, limit, false) }

func (c *Checker) lag(id string, limit int64, forWait bool) Lag {
	g, ok := c.group(id)
	if !ok {
		return Lag{Unknown: Absence(c.b, id)}
	}
	g.forWait = forWait
	lag := g.lag(limit)
	if lag.Unknown != "" {
		return lag
	}
	if c.broker == nil && len(g.Members) > 0 && g.Protocol == groupstate.Classic && g.State.State != groupstate.Stable {
		lag.Unknown = "a rebalance, during which Kafka does not report subscriptions"
	} else if misspelled := g.misspelled(); len(misspelled) > 0 && c.only == nil {
		lag.Unknown = lag.String() + textfmt.Lines(textfmt.Few(misspelled, "topics"))
	}
	return lag
}

func (g group) lag(limit int64) Lag {
	topics, ok := g.topics()
	switch {
	case !ok && len(g.Members) > 0:
		return Lag{Unknown: "a group that has no partition to read, and no committed offset"}
	case !ok:
		return Lag{Unknown: "a group without members and committed offsets"}
	}
	if invalid := g.invalidLimit(func(topic string) bool { return topics[topic] }); invalid != "" {
		return Lag{Total: -1, Unknown: "no lag to check: " + invalid}
	}
	maps.DeleteFunc(topics, func(topic string, _ bool) bool { return !g.only.Covers(topic) })
	return g.lagIn(topics, limit)
}

func (g group) lagIn(topics map[string]bool, limit int64) Lag {
	committed := make(map[ledger.TopicPartition]int64, len(g.Offsets))
	for _, o := range g.Offsets {
		committed[ledger.TopicPartition{Topic: o.Topic, Partition: o.Partition}] = o.Offset
	}
	lag, mayReadAborted := Lag{g: g, topics: topics}, g.unfetched()
	for _, topic := range sorted.Keys(topics) {
		n, _ := g.b.Partitions(topic)
		for index := range n {
			p := Partition{TopicPartition: ledger.TopicPartition{Topic: topic, Partition: index}, Committed: -1}
			if offset, ok := committed[p.TopicPartition]; ok {
				p.Committed = offset
			}
			if !g.measure(&p, mayReadAborted, limit-lag.Total) {
				continue
			}
			lag.Partitions = append(lag.Partitions, p)
			if lag.Total += p.Lag; lag.Total > limit {
				return lag
			}
		}
	}
	lag.addNewRecords(limit)
	return lag
}

// unfetched returns a function that reports whether a wait must not assume a partition's isolation level,
// because a running member that has yet to fetch owns the partition or may get it. That member may belong
// to a version of the service that has lost the setting.
func (g group) unfetched() func(ledger.TopicPartition) bool {
	if !g.forWait || g.ledger == nil {
		return func(ledger.TopicPartition) bool { return false }
	}
	isNew, wanted := map[string]bool{}, map[string]bool{}
	newcomers := g
	newcomers.Members = nil
	for _, m := range g.Members {
		if !g.ledger.HasFetched(m.ID) && g.broker.Groups.Status(g.ID, m.ID) != members.Silent {
			isNew[m.ID], newcomers.Members = true, append(newcomers.Members, m)
		}
	}
	if len(isNew) > 0 && !g.testBlocksRebalance() {
		wanted = newcomers.subscribed()
	}
	return func(tp ledger.TopicPartition) bool {
		if owner := g.ledger.Ownership.Owner(tp); owner != nil {
			return isNew[owner.Member]
		}
		return wanted[tp.Topic]
	}
}

// addNewRecords adds the records that have been produced since the lag was measured.
//
// Produce and acknowledgements run beside the control loop. A consumer can write to a partition that
// has been measured, and then acknowledge its input in one that has not. Reading the log ends last
// keeps the total from being less than the lag ever was.
func (l *Lag) addNewRecords(limit int64) {
	if l.g.broker == nil { // a real cluster's commits were read before any log end
		return
	}
	for i := range l.Partitions {
		p := &l.Partitions[i]
		if start, end, _ := l.g.b.LogEnds(p.Topic, p.Partition); end > p.End && l.Total <= limit {
			l.Total -= p.Lag
			l.g.count(p, start, end, limit-l.Total)
			l.Total += p.Lag
		}
	}
}

// measure fills in a partition's progress. It reports false if the partition is gone.
func (g group) measure(p *Partition, mayReadAborted func(ledger.TopicPartition) bool, limit int64) bool {
	start, end, ok := g.b.LogEnds(p.Topic, p.Partition)
	if !ok {
		return false
	}
	p.position = ledger.Position{Done: p.Committed}
	if g.Protocol == groupstate.Share {
		p.position.ReadCommitted = g.broker.Shares.ReadsCommitted(g.ID)
		if first, unfinished, next, ok := g.broker.Shares.Progress(g.ID, p.Topic, p.Partition, limit); ok {
			p.Committed, p.unfinished, p.position.Done = first, unfinished, next
		}
	} else if g.ledger != nil {
		p.position = g.ledger.Position(p.TopicPartition, p.Committed, end)
		if p.position.Assumed && mayReadAborted(p.TopicPartition) {
			p.position.ReadCommitted = false
		}
	}
	g.count(p, start, end, limit)
	return true
}

// count sets a partition's lag from the group's position and the ends of the log.
func (g group) count(p *Partition, start, end, limit int64) {
	p.End, p.Lag = end, p.unfinished
	if from := max(p.position.Done, start); from < end {
		p.Lag += g.b.CountRecords(p.Topic, p.Partition, from, p.position.ReadCommitted, limit)
	}
	if p.position.ReadCommitted {
		stable, _ := g.b.LastStable(p.Topic, p.Partition)
		p.withheld = stable < end
	}
}

// String describes the lag and each partition that has some.
func (l Lag) String() string {
	if l.Unknown != "" || l.g.isBrief {
		return l.Unknown
	}
	owners := map[ledger.TopicPartition][]string{} // several in a share group, or with a double owner
	for _, m := range ClientView(l.g.b, l.g.State).Members {
		for topic, partitions := range m.Owned {
			for _, p := range partitions {
				tp := ledger.TopicPartition{Topic: topic, Partition: p}
				owners[tp] = append(owners[tp], l.g.label(m))
			}
		}
	}
	var parts []string
	for _, p := range l.Partitions {
		if p.Lag == 0 {
			continue
		}
		behind := ""
		if stable, _ := l.g.b.LastStable(p.Topic, p.Partition); stable < p.End {
			behind = fmt.Sprintf(", for read_committed consumers %d", stable)
		}
		if p.position.Assumed && !p.position.ReadCommitted {
			behind += ", with any aborted records, because a new member has yet to show its isolation level in a fetch"
		}
		if p.position.SharedID {
			behind += ", read at both isolation levels under one client ID: give each consumer its own client.id"
		}
		if p.position.ByEpoch {
			behind += fmt.Sprintf(", and the commit's leader epoch %d is older than the record at its offset: "+
				"commit each record with its own leader epoch, or with -1", p.position.Epoch)
		}
		if labels := owners[p.TopicPartition]; len(labels) > 0 {
			behind += ", owned by " + strings.Join(textfmt.Few(labels, "members"), ", ")
		}
		parts = append(parts, fmt.Sprintf("%s-%d: %d (%s, end %d%s)", p.Topic, p.Partition, p.Lag, l.g.commitText(p), p.End, behind))
	}
	if len(parts) == 0 {
		return "a lag of 0"
	}
	return fmt.Sprintf("a lag of %d: %s", l.Total, strings.Join(textfmt.Few(parts, "partitions"), ", "))
}

func (g group) commitText(p Partition) string {
	switch {
	case g.Protocol == groupstate.Share && p.Committed < 0:
		return "nothing acknowledged"
	case g.Protocol == groupstate.Share:
		return fmt.Sprintf("start offset %d", p.Committed)
	case p.Committed < 0:
		return "nothing committed"
	case p.position.Truncated:
		return fmt.Sprintf("committed %d but the log was truncated to %d", p.Committed, p.position.Done)
	case p.Committed > p.End:
		return fmt.Sprintf("committed %d, beyond the log end, but not sent the records from offset %d on", p.Committed, p.position.Done)
	}
	return fmt.Sprintf("committed %d", p.Committed)
}

// LagAtMost reports whether a group's lag is at most n and no work is about to arrive.
func (c *Checker) LagAtMost(id string, n int64) (ok bool, saw string) {
	explain := c.Explains()
	lag := c.lag(id, c.limit(n), true)
	if lag.Total > n {
		lag.g.unmetWhileLagExceeds(n, lag, always)
	}
	var pending []string
	if ok = lag.Unknown == "" && lag.Total <= n; ok || explain && lag.Partitions != nil {
		g := lag.g
		pending = g.reasons(g.returningProcesses)
		if len(pending) == 0 {
			pending = g.reasons(g.pendingRestarts)
		}
		pending = slices.Concat(pending, g.lateTopics(g.subscribed()), g.withholdingTransactions(lag.Partitions))
		if len(g.Members) == 0 && len(g.PendingMembers) > 0 { // its subscription is not known yet
			pending = append(pending, "the group "+g.awaitsJoin())
		}
		if ok && len(pending) == 0 {
			pending = g.missesInput()
		}
	}
	if explain {
		saw = lag.String() + textfmt.Lines(textfmt.Few(pending, "reasons"))
	}
	return ok && len(pending) == 0, saw
}

// limit returns the limit for counting a lag that is compared with n.
func (c *Checker) limit(n int64) int64 {
	if c.Explains() {
		return Exact
	}
	return n
}
