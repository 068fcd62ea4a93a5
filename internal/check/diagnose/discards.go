package diagnose

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file selects and describes the entries of journal.Discards that concern a failure.

// maxPossibleDiscards is the number of discards that get a line before the causes of a lower rank. Many
// are harmless, such as the compaction of an input, and could otherwise take all lines.
const maxPossibleDiscards = 2

// discards returns what the broker has discarded or rejected, with one line for each kind and topic. The
// awaited topic comes first, and then the latest. If a cause is certain, they get only spare lines.
func (c Cluster) discards(w Wait, events []groups.Event, isCauseCertain bool) []Cause {
	all := c.Broker.Journal.Discards.VisibleTo(c.Scope)
	if len(all) == 0 {
		return nil
	}
	sorted.Stable(all, func(a, b journal.Discard) int {
		switch {
		case (a.Topic == w.Topic) == (b.Topic == w.Topic):
			return b.At.Compare(a.At)
		case a.Topic == w.Topic:
			return -1
		}
		return 1
	})
	const noun = "discards or rejections"
	possible, background := Possible.Of(noun), Background.Of(noun)
	if isCauseCertain {
		possible.rank = Secondary
	}
	type subject struct {
		kind  journal.DiscardKind
		topic string
	}
	s, counted, causeOf := c.subjectsOf(w, events), map[string]bool{}, map[subject]*Cause{}
	for _, d := range all {
		rank, concerns := s.rank(d)
		if !concerns || d.At.Before(c.ScopeStart) {
			continue
		}
		line := fmt.Sprintf("at %s, %s", c.timeOf(d.At), display.OneLine(describeDiscard(d)))
		if counted[line] { // a transaction has an entry for each of its topics
			continue
		}
		cause := causeOf[subject{d.Kind, d.Topic}]
		if cause == nil {
			cause = &possible
			if rank == Background || len(possible.lines) == maxPossibleDiscards {
				cause = &background
			}
			cause.lines = append(cause.lines, line)
		}
		cause.total++
		counted[line], causeOf[subject{d.Kind, d.Topic}] = true, cause
	}
	return []Cause{possible, background}
}

// latestByTopic returns each topic's latest discard of a kind.
func (c Cluster) latestByTopic(kind journal.DiscardKind) map[string]journal.Discard {
	latest := map[string]journal.Discard{}
	for _, d := range c.Broker.Journal.Discards.VisibleTo(c.Scope, kind) {
		latest[d.Topic] = d
	}
	return latest
}

// rank reports whether a discard concerns the wait, and how likely it is to be the cause.
func (s *subjects) rank(d journal.Discard) (r Rank, concerns bool) {
	isAwaited, readers := d.Topic == s.wait.Topic, s.readers[d.Topic]
	switch d.Kind {
	case journal.RecordsDeleted, journal.RecordsCompacted:
		return Possible, isAwaited || s.hasMissed(d)
	case journal.RecordsTruncated:
		return Possible, isAwaited || len(readers) > 0
	case journal.TransactionAborted:
		return Possible, isAwaited || len(readers) > 0 || s.isInstance(d.Client)
	case journal.TransactionalIDExpired: // it harms only a producer that uses the ID again
		return Possible, !s.isForeignProcess(d.Client) && s.hasFailedSince(d)
	case journal.ProducersExpired:
		return Background, isAwaited && s.wasWrittenSince(d)
	case journal.OffsetExpired:
		return Possible, readers[ledger.Recipient{Group: d.Name}] && s.isUnexplained(d)
	case journal.LookupFailed:
		return s.rankLookup(d)
	}
	// The state of a client has its rejected batches, and missingRecords has those that were not stored.
	return Background, false
}

// rankLookup ranks a failed lookup. Most clients retry one, so it is a possible cause only if no client has
// written to the awaited topic since.
func (s *subjects) rankLookup(d journal.Discard) (r Rank, concerns bool) {
	t := s.Broker.Meta.Load().Topic(d.Topic)
	if t == nil || protocol.IsInternal(d.Topic) { // unknownTopics lists those that are still missing
		return Background, false
	}
	isWritten := slices.ContainsFunc(t.Partitions, func(p *metadata.Partition) bool { return p.Produced.Load() })
	isRead := slices.ContainsFunc(t.Partitions, func(p *metadata.Partition) bool { return p.Fetched.Load() })
	switch {
	case d.Topic != s.wait.Topic:
		return Background, s.isInstance(d.Client) && !isWritten && !isRead
	case isWritten: // the client may have given up only its first write
		return Background, true
	}
	return Possible, true
}

// hasMissed reports whether a reader of the topic had not been sent the records.
func (s *subjects) hasMissed(d journal.Discard) bool {
	for reader := range s.readers[d.Topic] {
		if !slices.Contains(d.SentTo, reader) {
			return true
		}
	}
	return false
}

// hasFailedSince reports whether the discard's client has received an error for a transaction after it.
func (s *subjects) hasFailedSince(d journal.Discard) bool {
	isLater := func(e journal.ClientError) bool {
		isAboutProducer := e.Code == wire.InvalidProducerIDMapping || e.Code == wire.ProducerFenced || e.Code == wire.InvalidProducerEpoch
		return isAboutProducer && !e.At.Before(d.At)
	}
	for key, errors := range s.Broker.Journal.Clients.Errors(s.Scope) {
		if key.Name == d.Client.Name && key.Process == d.Client.Process && slices.ContainsFunc(errors, isLater) {
			return true
		}
	}
	return false
}

// wasWrittenSince reports whether the partition has stored a batch after its producers expired, or the
// topic has rejected one.
func (s *subjects) wasWrittenSince(d journal.Discard) bool {
	_, end, _ := s.Broker.Meta.LogEnds(d.Topic, d.Partition)
	return end > d.Offsets.To || !s.latestByTopic(journal.BatchRejected)[d.Topic].At.Before(d.At)
}

// isUnexplained reports whether an expired offset is still missing, and no other line has its effect.
func (s *subjects) isUnexplained(d journal.Discard) bool {
	if s.explained[d.Name] == nil {
		s.Broker.Loop.Inspect(func() { s.explained[d.Name] = s.explainedOffsets(d.Name) })
	}
	explained := s.explained[d.Name]
	return !explained[ledger.TopicPartition{Topic: d.Topic, Partition: d.Partition}] && !explained[wholeTopic(d.Topic)]
}

func wholeTopic(name string) ledger.TopicPartition {
	return ledger.TopicPartition{Topic: name, Partition: -1}
}

// explainedOffsets returns the partitions for which a group has an offset, and the topics for which the
// failure lists skipped or repeated records. It runs on the loop.
func (s *subjects) explainedOffsets(group string) map[ledger.TopicPartition]bool {
	explained := map[ledger.TopicPartition]bool{}
	state, _ := s.Broker.Groups.State(group)
	for _, o := range state.Offsets {
		explained[ledger.TopicPartition{Topic: o.Topic, Partition: o.Partition}] = true
	}
	past, _ := s.Broker.Groups.Ledger().Group(group)
	effects := past.Skipped()
	if s.wait.Mismatch {
		effects = append(effects, past.Resent()...)
	}
	for _, f := range effects {
		if !f.Uncertain {
			explained[wholeTopic(f.Topic)] = true
		}
	}
	return explained
}

// describeDiscard returns a clause for a kind that rank accepts.
func describeDiscard(d journal.Discard) string {
	partition, client := fmt.Sprintf("%s-%d", d.Topic, d.Partition), ""
	if d.Client.Name != "" {
		client = fmt.Sprintf(" of client %q", d.Client.Name)
	}
	switch d.Kind {
	case journal.RecordsDeleted:
		if first, last := d.Offsets.From, d.Offsets.To-1; first < last {
			return fmt.Sprintf("offsets %d to %d of %s were deleted by %s", first, last, partition, d.Reason)
		}
		return fmt.Sprintf("offset %d of %s was deleted by %s", d.Offsets.From, partition, d.Reason)
	case journal.RecordsCompacted:
		return fmt.Sprintf("compaction removed %s of %s: its cleanup.policy keeps only the latest record of each key", textfmt.Count(d.Count, "record"), partition)
	case journal.RecordsTruncated:
		return d.Reason
	case journal.TransactionAborted:
		return fmt.Sprintf("the coordinator aborted the transaction of transactional.id %q%s, and fenced its producer: %s", d.Name, client, d.Reason)
	case journal.TransactionalIDExpired:
		return fmt.Sprintf("transactional.id %q%s expired (transactional.id.expiration.ms), so the coordinator no longer knows its producer", d.Name, client)
	case journal.ProducersExpired:
		return fmt.Sprintf("%s forgot %s (%s), so it cannot detect a retry of an earlier batch", partition, textfmt.Count(d.Count, "idle producer"), d.Reason)
	case journal.OffsetExpired:
		return fmt.Sprintf("the committed offset of group %s for %s expired (offsets.retention.minutes)", display.Name(d.Name), partition)
	}
	when := "the topic was created later"
	if d.Creates {
		when = "the broker creates a topic only after that response"
	}
	return fmt.Sprintf("a lookup of topic %q by client %q failed with %s: %s; a client that does not retry loses its write or read",
		d.Topic, d.Client.Name, d.Code, when)
}
