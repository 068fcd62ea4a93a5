package progress

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/timeline"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Explain sorts the partitions with lag by the reason for it.
func (l Lag) Explain() diagnose.Lag {
	g, owned := l.g, l.g.ownedPartitions()
	found := diagnose.Lag{Total: l.Total, Unowned: map[string][]int32{}, Ignored: l.onlyHint(limitAdvice)}
	unsent := map[ledger.TopicPartition]bool{}
	var short, unattributed []string
	var topic string
	var sent int64
	var unsubscribed, commitsCorrectly, unexplained bool
	for _, p := range l.Partitions {
		var e ledger.LagEvidence
		if g.ledger != nil {
			e = g.ledger.LagEvidence(p.TopicPartition)
		}
		commitsCorrectly = commitsCorrectly || e.CommittedPastRecords
		if p.Lag == 0 {
			continue
		}
		if p.Topic != topic {
			if topic, unsubscribed = p.Topic, g.lacksSubscriber(p.Topic); unsubscribed {
				found.Dropped = append(found.Dropped, g.droppedText(topic))
			}
		}
		label := fmt.Sprintf("%s-%d", display.Name(p.Topic), p.Partition)
		isOwned := owned[topic][p.Partition]
		if !isOwned && !unsubscribed {
			found.Unowned[topic] = append(found.Unowned[topic], p.Partition)
		}
		switch {
		case unsubscribed:
		case e.SkippedTo > 0:
			found.Skipped = append(found.Skipped, fmt.Sprintf("the lag of %s includes skipped records, which count until the group commits a later one: %s",
				label, diagnose.SkipText(e.Skip, g.broker.Journal.Clients.Library(g.ID, e.Skip.Client))))
			unexplained = unexplained || e.SkippedTo < p.End
		case e.CommittedAtRecord && g.committedAtLastRecord(p):
			short = append(short, label)
		case !isOwned:
			unexplained = true
		case g.ledger == nil || g.Protocol == groupstate.Share: // what was sent is unknown
			unexplained = true
		case e.Unattributed != "":
			unattributed, unexplained = append(unattributed, e.Unattributed), true
		case g.hasUnsentRecords(p):
			unsent[p.TopicPartition], unexplained = true, true
		default:
			sent, unexplained = sent+p.Lag, true
		}
	}
	if len(short) > 0 && !commitsCorrectly {
		found.Short = []string{fmt.Sprintf("commits may be one short: in %s the committed offset is that of the last record, which was fetched; "+
			"unless the application is still handling that record, it must commit the record's offset + 1",
			strings.Join(textfmt.Few(short, "partitions"), ", "))}
	}
	found.Unread, found.AllSent = append(g.notFetched(unsent), unattributed...), sent == l.Total
	found.Explained = l.Total > 0 && !unexplained && (len(short) == 0 || !commitsCorrectly)
	return found
}

// hasUnsentRecords reports whether no client has been sent the end of a partition's lag.
func (g group) hasUnsentRecords(p Partition) bool {
	from := max(g.ledger.SentTo(p.TopicPartition), p.position.Done)
	return g.b.CountRecords(p.Topic, p.Partition, from, p.position.ReadCommitted, 0) > 0
}

// notFetched describes the members that send heartbeats and own a partition with unsent records.
func (g group) notFetched(unsent map[ledger.TopicPartition]bool) (lines []string) {
	for _, m := range g.Members {
		behind := map[string][]int32{}
		for topic, partitions := range m.Owned {
			for _, p := range partitions {
				if unsent[ledger.TopicPartition{Topic: topic, Partition: p}] {
					behind[topic] = append(behind[topic], p)
				}
			}
		}
		// A scripted member never fetches.
		if len(behind) > 0 && g.broker.Groups.Status(g.ID, m.ID).Heartbeats() && !g.clients.Client(m.ID).Scripted {
			lines = append(lines, fmt.Sprintf("%s owns %s, but has not fetched the latest records there", g.label(m), timeline.Partitions(behind)))
		}
	}
	return lines
}

// onlyHint advises Only if some of the lag is in a topic that the group ignores.
func (l Lag) onlyHint(advice string) []string {
	if l.Total <= 0 {
		return nil
	}
	behind := map[string]bool{}
	for _, p := range l.Partitions {
		behind[p.Topic] = behind[p.Topic] || p.Lag > 0
	}
	return l.g.onlyHint(func(topic string) bool { return behind[topic] }, advice)
}

// lacksSubscriber reports whether the group has members, none of which reads the topic.
func (g group) lacksSubscriber(topic string) bool {
	return len(g.Members) > 0 && !slices.ContainsFunc(g.Members, func(m groups.MemberState) bool {
		return len(m.Owned[topic])+len(m.Revoking[topic])+len(m.Target[topic]) > 0 || g.Subscribes(g.ID, m, topic)
	})
}

func (g group) droppedText(topic string) string {
	text := "no member subscribes to " + display.Name(topic)
	if slices.ContainsFunc(g.Offsets, func(o groups.CommittedOffset) bool { return o.Topic == topic }) {
		return text + ", which counts because the group has committed offsets for it; if it was dropped on purpose, delete those offsets"
	}
	return text + ", which counts because the group has read it before"
}

// committedAtLastRecord reports whether the only uncommitted record is at the committed offset.
func (g group) committedAtLastRecord(p Partition) bool {
	next := p.Committed + 1
	return p.Lag == 1 && p.position.Done == p.Committed &&
		(next == p.End || g.b.CountRecords(p.Topic, p.Partition, next, p.position.ReadCommitted, 0) == 0)
}
