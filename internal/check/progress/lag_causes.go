package progress

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/backend"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Causes describes lag that waiting will not remove: topics without a subscriber, skipped records,
// commits that are one short, and topics that the group ignores. complete reports whether the first
// three account for all of the lag.
// commitsBlocked means that the test may be holding back a commit.
func (l Lag) Causes(commitsBlocked bool) (causes []string, complete bool) {
	g := l.g
	var dropped, skipped, short []string
	var topic string
	var unsubscribed, commitsCorrectly bool
	var explained int
	for _, p := range l.Partitions {
		var e ledger.LagEvidence
		if g.ledger != nil {
			e = g.ledger.LagEvidence(p.TopicPartition)
		}
		commitsCorrectly = commitsCorrectly || e.CommittedPastRecords
		if p.Lag == 0 {
			explained++
			continue
		}
		if p.Topic != topic {
			if topic, unsubscribed = p.Topic, g.lacksSubscriber(p.Topic); unsubscribed {
				dropped = append(dropped, g.droppedText(topic))
			}
		}
		label := fmt.Sprintf("%s-%d", display.Name(p.Topic), p.Partition)
		switch {
		case unsubscribed:
			explained++
		case e.SkippedTo > 0:
			skipped = append(skipped, fmt.Sprintf("the lag of %s includes skipped records, which count until the group commits a later one: %s",
				label, display.OneLine(e.Skip)))
			if e.SkippedTo >= p.End {
				explained++
			}
		case e.CommittedAtRecord && g.committedAtLastRecord(p):
			short = append(short, label)
		}
	}
	causes = slices.Concat(textfmt.Few(dropped, "topics"), textfmt.Few(skipped, "partitions"))
	if len(short) > 0 && !commitsCorrectly && !commitsBlocked {
		explained += len(short)
		causes = append(causes, fmt.Sprintf("commits may be one short: in %s the committed offset is that of the last record, which was fetched; "+
			"unless the application is still handling that record, it must commit the record's offset + 1",
			strings.Join(textfmt.Few(short, "partitions"), ", ")))
	}
	complete = len(causes) > 0 && explained == len(l.Partitions)
	return append(causes, l.onlyHint(limitAdvice)...), complete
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
		(next == p.End || backend.CountRecords(g.b, p.Topic, p.Partition, next, p.End, p.position.ReadCommitted, 0) == 0)
}
