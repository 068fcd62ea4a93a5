package load

import (
	"fmt"
	"log/slog"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
)

// This file keeps the records of -load within the memory limit.

// keepWhileSmall keeps the records of the reading that precedes the start. Large files are only
// checked, because the same records may be in the data directory or in the cluster that a reset
// replaces, and both may not fit.
func (in *Input) keepWhileSmall() keeper {
	if in.Guard == nil || in.checkRepeatable() != nil {
		return in.keepIfRoom
	}
	room := in.Guard.Capacity() / 8
	return func(topic string, r *jsonl.Record) error {
		if in.checkedOnly {
			return nil
		}
		if room -= in.spool(topic, r); room < 0 {
			in.checkedOnly = true
			for _, t := range in.topics {
				t.records = jsonl.Spool{}
			}
		}
		return nil
	}
}

// readUnlessStored reads the records that keepWhileSmall has left out, for the topics that need them.
func (in *Input) readUnlessStored(k *fakekafka.Cluster, isStored func(fakekafka.TopicInfo) bool) error {
	if !in.checkedOnly {
		return nil
	}
	stored := map[string]bool{}
	for name := range in.topics {
		if topic := k.Topic(name); topic.Partitions() > 0 {
			if info, err := topic.Describe(); err == nil && isStored(info) {
				stored[name] = true
			}
		}
	}
	if len(stored) == len(in.topics) {
		return nil
	}
	return in.readFiles(func(topic string, r *jsonl.Record) error {
		if stored[topic] {
			return nil
		}
		return in.keepIfRoom(topic, r)
	}, slog.New(slog.DiscardHandler)) // the first reading has logged the warnings
}

func (in *Input) keepIfRoom(topic string, r *jsonl.Record) error {
	in.Guard.Count(int(in.spool(topic, r)))
	if in.Guard.CheckWrite() != nil {
		return in.recordsDoNotFit()
	}
	return nil
}

// spool adds a record to its topic, and returns the bytes that it takes there.
func (in *Input) spool(topic string, r *jsonl.Record) int64 {
	t := in.topic(topic)
	before := t.records.Size()
	t.add(r)
	return t.records.Size() - before
}

func (in *Input) recordsDoNotFit() error {
	limit := in.Guard.Options()
	return fmt.Errorf("the records do not fit in memory; the limit is %s; load fewer records, or %s", limit.Source, limit.Raise)
}
