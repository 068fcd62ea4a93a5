package main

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
func (f *loadFlags) keepWhileSmall() keeper {
	if f.guard == nil || f.checkRepeatable() != nil {
		return f.keepIfRoom
	}
	room := f.guard.Capacity() / 8
	return func(topic string, r *jsonl.Record) error {
		if f.checkedOnly {
			return nil
		}
		if room -= f.spool(topic, r); room < 0 {
			f.checkedOnly = true
			for _, t := range f.topics {
				t.records = jsonl.Spool{}
			}
		}
		return nil
	}
}

// readUnlessStored reads the records that keepWhileSmall has left out, for the topics that need them.
func (f *loadFlags) readUnlessStored(k *fakekafka.Cluster, isStored func(fakekafka.TopicInfo) bool) error {
	if !f.checkedOnly {
		return nil
	}
	stored := map[string]bool{}
	for name := range f.topics {
		if topic := k.Topic(name); topic.Partitions() > 0 {
			if info, err := topic.Describe(); err == nil && isStored(info) {
				stored[name] = true
			}
		}
	}
	if len(stored) == len(f.topics) {
		return nil
	}
	return f.readFiles(func(topic string, r *jsonl.Record) error {
		if stored[topic] {
			return nil
		}
		return f.keepIfRoom(topic, r)
	}, slog.New(slog.DiscardHandler)) // the first reading has logged the warnings
}

func (f *loadFlags) keepIfRoom(topic string, r *jsonl.Record) error {
	f.guard.Count(int(f.spool(topic, r)))
	if f.guard.CheckWrite() != nil {
		return recordsDoNotFit()
	}
	return nil
}

// spool adds a record to its topic, and returns the bytes that it takes there.
func (f *loadFlags) spool(topic string, r *jsonl.Record) int64 {
	t := f.topic(topic)
	before := t.records.Size()
	t.add(r)
	return t.records.Size() - before
}

func recordsDoNotFit() error {
	limit := memoryLimit()
	return fmt.Errorf("the records do not fit in memory; the limit is %s; load fewer records, or %s", limit.Source, limit.Raise)
}
