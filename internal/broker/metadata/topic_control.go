package metadata

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// This file has the topic operations that a test calls directly, without a client.

// FindTopic returns a topic, or an error that lists the existing topics.
func (st *Store) FindTopic(name string) (*Topic, error) {
	m := st.Load()
	if t := m.Topic(name); t != nil {
		return t, nil
	}
	return nil, &noTopicError{name, m}
}

// noTopicError builds its text on demand. The text takes time in proportion to the number of
// topics, and a caller that only checks for existence does not need it.
type noTopicError struct {
	name     string
	snapshot *Snapshot
}

func (e *noTopicError) Error() string { return e.snapshot.NoTopicText(journal.ScopeOf(e.name), e.name) }

func (st *Store) findPartition(name string, index int32) (*Partition, error) {
	t, err := st.FindTopic(name)
	if err != nil {
		return nil, err
	}
	p := t.Partition(index)
	if p == nil {
		return nil, NoPartition(t, index)
	}
	return p, nil
}

func NoPartition(t *Topic, index int32) error {
	counted := ""
	if int(index) == len(t.Partitions) {
		counted = ", counted from 0"
	}
	return fmt.Errorf("topic %q has no partition %d; it has %d%s", t.Name, index, len(t.Partitions), counted)
}

// deletedMeanwhile returns the error for a topic that was deleted during a call.
func deletedMeanwhile(name string) error { return fmt.Errorf("topic %q was deleted meanwhile", name) }

// CheckPartition returns an error if a partition does not exist. The error says which topics or
// partitions do.
func (st *Store) CheckPartition(topicName string, index int32) error {
	_, err := st.findPartition(topicName, index)
	return err
}

// Partitions returns the number of partitions of a topic.
func (st *Store) Partitions(name string) (int32, error) {
	t, err := st.FindTopic(name)
	if err != nil {
		return 0, err
	}
	return int32(len(t.Partitions)), nil
}

// TailStart returns the offset from which a partition's batches have at most this size together.
func (st *Store) TailStart(name string, index int32, bytes int64) (int64, error) {
	p, err := st.findPartition(name, index)
	if err != nil {
		return 0, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	start := p.log.LogStart()
	for b := range p.log.Batches(start) {
		bytes -= int64(len(b))
	}
	for b := range p.log.Batches(start) {
		if bytes >= 0 {
			break
		}
		start, bytes = b.LastOffset()+1, bytes+int64(len(b))
	}
	return start, nil
}

// ReadLog decodes the records of a partition from an offset on, without control records. hidden
// returns why a read_committed consumer does not see a record, or "" if it does.
func (st *Store) ReadLog(name string, index int32, from int64) (recs []partitionlog.Record, hidden func(partitionlog.Record) string, err error) {
	p, err := st.findPartition(name, index)
	if err != nil {
		return nil, nil, err
	}
	p.mu.Lock()
	start := max(from, p.log.LogStart())
	var batches []partitionlog.Batch
	for b := range p.log.Batches(start) {
		batches = append(batches, b)
	}
	hidden = hiddenRecords(p.log, start)
	p.mu.Unlock() // stored batches are immutable
	scratch := st.Codecs.Get().(*partitionlog.Codecs)
	defer st.Codecs.Put(scratch)
	count := 0
	for _, b := range batches {
		count += max(0, min(b.RecordCount(), len(b))) // the size bounds a damaged count
	}
	recs = slices.Grow(recs, count)
	for _, b := range batches {
		n := len(recs)
		if recs, err = partitionlog.DecodeBatch(recs, b, scratch); err != nil {
			return nil, nil, fmt.Errorf("%s-%d: the batch at offset %d can't be read: %w", name, index, b.BaseOffset(), err)
		}
		kept := recs[:n]
		for _, r := range recs[n:] {
			if r.Offset >= start && !r.Control {
				kept = append(kept, r)
			}
		}
		recs = kept
	}
	return recs, hidden, nil
}

// The reasons why a transactional record is hidden by its own transaction.
const (
	Aborted           = "aborted"
	InOpenTransaction = "in an open transaction"
)

// hiddenRecords returns the function hidden of ReadLog.
func hiddenRecords(l *partitionlog.Log, from int64) func(partitionlog.Record) string {
	high, stable, open := l.HighWatermark(), l.LastStable(), l.OpenTransactions()
	aborted := map[int64][]partitionlog.AbortedTxn{} // by producer, in the order of their markers
	for _, t := range l.AbortedTransactions(from, l.End()) {
		aborted[t.ProducerID] = append(aborted[t.ProducerID], t)
	}
	return func(r partitionlog.Record) string {
		if r.Transactional {
			ts := aborted[r.ProducerID]
			i, _ := slices.BinarySearchFunc(ts, r.Offset, func(t partitionlog.AbortedTxn, offset int64) int { return cmp.Compare(t.LastOffset, offset) })
			if i < len(ts) && ts[i].FirstOffset <= r.Offset {
				return Aborted
			}
		}
		switch {
		case r.Offset < stable:
			return ""
		case isInOpen(r, open):
			return InOpenTransaction
		case r.Offset >= high:
			return "not confirmed by enough replicas"
		}
		return "behind an open transaction"
	}
}

// isInOpen reports whether a record belongs to one of the open transactions.
func isInOpen(r partitionlog.Record, open []partitionlog.OpenTransaction) bool {
	return r.Transactional && slices.ContainsFunc(open, func(t partitionlog.OpenTransaction) bool {
		return t.ProducerID == r.ProducerID && t.FirstOffset <= r.Offset
	})
}

// DeleteRecordsTo moves a partition's log start to an offset, as a DeleteRecords request of the test
// does. -1 means the end of the log.
func (st *Store) DeleteRecordsTo(name string, index int32, offset int64) error {
	return st.deleteRecordsTo(name, index, offset, st.byCall())
}

// ExpireRecordsTo is DeleteRecordsTo for a retention that does not wait for whole segments.
func (st *Store) ExpireRecordsTo(name string, index int32, offset int64) error {
	return st.deleteRecordsTo(name, index, offset, Deleter{Name: "retention"})
}

func (st *Store) deleteRecordsTo(name string, index int32, offset int64, by Deleter) error {
	p, err := st.findPartition(name, index)
	if err != nil {
		return err
	}
	var end, high int64
	code := p.UpdateStart(by, func(l *partitionlog.Log) wire.Code {
		end, high = l.End(), l.HighWatermark()
		_, code := l.DeleteRecords(offset)
		return wire.Code(code)
	})
	var why string
	switch {
	case code == wire.None:
		return nil
	case code == wire.UnknownTopicOrPartition:
		return deletedMeanwhile(name)
	case code == wire.PolicyViolation:
		why = "its topic's cleanup.policy contains compact but not delete"
	case offset < 0:
		why = "pass at least 0, or -1 for all records"
	case offset <= end:
		why = fmt.Sprintf("its high watermark is %d, because too few replicas have the later records", high)
	default:
		why = fmt.Sprintf("it ends at %d", end)
	}
	return fmt.Errorf("%s-%d can't be deleted up to offset %d; %s", name, index, offset, why)
}

// EmptyTopic deletes all records that consumers can read, and frees their segments. Unlike a
// DeleteRecords request, it also accepts a compacted topic, and assertions no longer count the
// records that were removed earlier.
func (st *Store) EmptyTopic(name string) error {
	return st.onTopics(func(*Snapshot) error {
		t, err := st.FindTopic(name)
		if err != nil {
			return err
		}
		now := st.Clock.Now()
		for _, p := range t.Partitions {
			p.UpdateStart(st.byCall(), func(l *partitionlog.Log) wire.Code {
				own := l.Config()
				deleting := own
				deleting.CleanupDelete = true
				l.SetConfig(deleting)
				_, code := l.DeleteRecords(-1)
				l.SetConfig(own)
				l.Roll(now.UnixMilli())
				return wire.Code(code)
			})
			p.applyRetention(now)
			p.mu.Lock()
			p.forgetRemoved(0)
			p.removed.from = p.log.LogStart()
			p.mu.Unlock()
		}
		return nil
	})
}

// CompactTopic runs the log cleaner on all partitions of a topic, even if they are not due. It
// first rolls the active segment, so that all records produced so far are included.
func (st *Store) CompactTopic(name string) error {
	t, err := st.FindTopic(name)
	if err != nil {
		return err
	}
	if !t.Configs.CleanupPolicyCompact {
		return fmt.Errorf("topic %q is not compacted: its cleanup.policy doesn't contain compact", name)
	}
	now := st.Clock.Now()
	for _, p := range t.Partitions {
		code := p.Update(func(l *partitionlog.Log) wire.Code {
			l.Roll(now.UnixMilli())
			return wire.None
		})
		if code != wire.None {
			return deletedMeanwhile(name)
		}
		if _, err := p.compact(now, st.Guard.RoomToWork()); err != nil {
			return fmt.Errorf("%s-%d: %w; only the partitions before it have been compacted", name, p.Index, err)
		}
	}
	return nil
}

// ApplyTopicRetention applies a topic's retention now, as the brokers do every
// log.retention.check.interval.ms. It returns the number of deleted segments.
func (st *Store) ApplyTopicRetention(name string) (segments int, err error) {
	t, err := st.FindTopic(name)
	if err != nil {
		return 0, err
	}
	for _, p := range t.Partitions {
		segments += p.applyRetention(st.Clock.Now()).Segments
	}
	return segments, nil
}

// maxPartitionsAtOnce limits the partitions that a test adds in one call. A larger number is a
// mistake, and would take gigabytes.
const maxPartitionsAtOnce = 1_000_000

// GrowTopic adds n partitions.
func (st *Store) GrowTopic(name string, n int) error {
	if n < 1 || n > maxPartitionsAtOnce {
		return fmt.Errorf("%d partitions to add: must be from 1 to %d", n, maxPartitionsAtOnce)
	}
	return st.onTopics(func(m *Snapshot) error {
		t, err := st.FindTopic(name)
		if err != nil {
			return err
		}
		assignments, rejected := PlanGrowth(m, t, kmsg.CreatePartitionsRequestTopic{Topic: name, Count: int32(len(t.Partitions) + n)}, math.MaxInt64)
		if rejected == nil {
			rejected = st.PlanPartitions(nil, n)
		}
		if rejected != nil {
			return rejected
		}
		st.AddPartitions([]TopicGrowth{{t, assignments}})
		return nil
	})
}

// CreateTopicNow creates a topic while the cluster runs.
func (st *Store) CreateTopicNow(s TopicSpec) error {
	return st.onTopics(func(*Snapshot) error { return st.CreateFromSpecs([]TopicSpec{s}) })
}

// onTopics runs change on the loop, and stores its result in the data directory, if any.
func (st *Store) onTopics(change func(m *Snapshot) error) (err error) {
	if !st.Loop.Do(func() { err = cmp.Or(change(st.Load()), datadir.Unstored(st.flush())) }) {
		return eventloop.ErrClosed
	}
	return err
}

// DeleteTopicNow deletes a topic.
func (st *Store) DeleteTopicNow(name string) error {
	return st.onTopics(func(*Snapshot) error {
		t, err := st.FindTopic(name)
		if err != nil {
			return err
		}
		st.DeleteTopics([]*Topic{t})
		return nil
	})
}

// SetTopicConfig sets a topic config by its Kafka name. A nil value removes the topic's override.
func (st *Store) SetTopicConfig(name, key string, value *string) error {
	return st.onTopics(func(m *Snapshot) error {
		if _, err := st.FindTopic(name); err != nil {
			return err
		}
		if err := st.Configs.Catalog().CheckTopicSettingName(key); err != nil {
			return err
		}
		op := config.Set
		if value == nil {
			op = config.Delete
		}
		alter := []config.Alteration{{Type: config.TopicResource, Name: name, Settings: []config.AlterSetting{{Name: key, Op: op, Value: value}}}}
		exists := func(t string) bool { return m.Topic(t) != nil }
		for _, res := range st.Configs.IncrementalAlter(st.brokerIDs[0], alter, exists, false) {
			if res.Err != nil {
				return res.Err
			}
		}
		st.TopicConfigsChanged([]string{name})
		return nil
	})
}

// Leader returns the leader of a partition, or -1 if it has none.
func (st *Store) Leader(name string, index int32) (int32, error) {
	p, err := st.findPartition(name, index)
	if err != nil {
		return -1, err
	}
	return p.State.Load().Leader, nil
}

// OffsetAt returns the earliest offset whose timestamp is at or after t, or the log end offset if
// there is none.
func (st *Store) OffsetAt(name string, index int32, t time.Time) (int64, error) {
	p, err := st.findPartition(name, index)
	if err != nil {
		return 0, err
	}
	scratch := st.Codecs.Get().(*partitionlog.Codecs)
	defer st.Codecs.Put(scratch)
	p.mu.Lock()
	defer p.mu.Unlock()
	timestamp := max(0, t.UnixMilli()) // negative values have special meanings
	res := p.log.ListOffsets(timestamp, partitionlog.ListOptions{CurrentLeaderEpoch: -1, Codecs: scratch})
	if res.Offset < 0 {
		return p.log.End(), nil
	}
	return res.Offset, nil
}
