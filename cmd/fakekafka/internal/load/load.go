// Package load produces the records of -load when a cluster starts.
//
// A load is all or nothing. Package jsonl parses the files as a stream, and this package keeps the
// records in a compact spool. The loader of package fakekafka validates every batch before it
// appends one.
package load

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/memguard"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/kafka/partitioner"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Options say which files to load.
type Options struct {
	Files, Formats []string // the values of -load and -load-format
	Partitioner    partitioner.Partitioner
	// PartitionerGiven is set if the user has chosen the partitioner.
	PartitionerGiven bool
	Guard            *memguard.Guard // nil in a search
}

// Input holds the records of the files.
type Input struct {
	Options
	files           []loadFile
	topics          map[string]*topicLoad
	partitions      int  // of a new topic
	partitionsGiven bool // by the setting num.partitions
	checkedOnly     bool // the records were too large to keep, so Apply reads them again

	loaded map[string]int64 // the records that Apply has produced, by topic
}

// topicLoad holds one topic's records from all files. They are loaded in one call, so that a
// rejected record leaves the topic empty and the next start loads it again.
type topicLoad struct {
	records    jsonl.Spool // their lines are numbered through all files
	partitions int         // if the topic has to be created
	placed     bool        // a record names its partition
}

// Option returns the cluster's option for -partitioner. It also checks the total of partitions, so
// it must follow the options of the topics.
func (in *Input) Option() fakekafka.Option {
	return core.Option(func(o *core.Options) error {
		partitions := map[string]int{}
		for name, t := range in.topics {
			partitions[name] = t.partitions
		}
		for _, t := range o.Broker.Topics {
			partitions[t.Name] = int(t.Partitions)
		}
		return cmp.Or(clusterspec.CheckPartitions(partitions), core.Apply(fakekafka.Partitioner(in.Partitioner.String()), o))
	})
}

// Apply produces the records. With a data directory it skips topics that have ever had records,
// unless their load was interrupted.
func (in *Input) Apply(k *fakekafka.Cluster, dataDir string, startRegistry func() error, log *slog.Logger) error {
	defer clear(in.topics)
	in.loaded = map[string]int64{}
	for name := range in.topics {
		in.loaded[name] = 0
	}
	markers := loadMarkers{dataDir}
	interrupted, err := markers.interrupted(k)
	if err != nil {
		return fmt.Errorf("cannot check for an interrupted -load: %w", err)
	}
	for _, name := range interrupted {
		if in.topics[name] == nil {
			log.Warn("a topic is partly loaded; repeat its -load to complete it", "topic", name)
		}
	}
	isStored := func(info fakekafka.TopicInfo) bool {
		return dataDir != "" && OffsetsUsed(info) > 0 && !slices.Contains(interrupted, info.Name)
	}
	if err := in.readUnlessStored(k, isStored); err != nil {
		return err
	}
	return in.each(k, startRegistry, func(t *topicLoad, topic *fakekafka.TopicHandle, info fakekafka.TopicInfo) error {
		name, encoder := info.Name, schemas.Encoder{Registry: core.Of(k).Registry()}
		if slices.Contains(interrupted, name) {
			if err := t.resume(topic, info, core.Of(k).EncoderFor(name, encoder), log); err != nil {
				return err
			}
		} else if isStored(info) {
			reportSkipped(topic, info, log)
			return nil
		}
		count, records := t.records.Len(), t.records.Cursor()
		progress := newProgress(log, "loading records", t.records.Size(), "topic", name)
		t.records = jsonl.Spool{} // the cursor frees the records as it advances
		next := func() (jsonl.Record, error) {
			progress.reached(records.Position())
			return records.Next()
		}
		if err := markers.during(name, func() error { return in.produce(topic, count, next) }); err != nil {
			return err
		}
		in.loaded[name] = int64(count)
		attrs := []any{"topic", name, "records", count}
		if subject := schemas.Value.Subject(name); encoder.Registry != nil && encoder.Registry.Has(subject) {
			attrs = append(attrs, "subject", subject)
		}
		log.Info("records loaded", attrs...)
		if count > 0 {
			warnOfRetention(topic, log)
		}
		return nil
	})
}

// Loaded returns the number of records that Apply has produced to a topic, or 0 if it has not
// finished the topic. It also reports whether a file names the topic.
func (in *Input) Loaded(topic string) (records int64, isNamed bool) {
	records, isNamed = in.loaded[topic]
	return records, isNamed
}

// each creates each topic and calls load for it. It starts the schema registry after a dump of the
// registry's own topic, and before the records that the registry encodes.
func (in *Input) each(k *fakekafka.Cluster, startRegistry func() error, load func(*topicLoad, *fakekafka.TopicHandle, fakekafka.TopicInfo) error) error {
	// New topics have the same defaults. If KeepRecords has to change one, the later ones are
	// created with that config, which halves the work.
	newTopicsExpire := false
	one := func(name string) error {
		topic := core.WithEncoder(k.Topic(name), schemas.Encoder{Registry: core.Of(k).Registry()})
		t, isNew := in.topics[name], topic.Partitions() == 0
		var configs []fakekafka.TopicConfig
		if newTopicsExpire && t.records.Len() > 0 {
			configs = append(configs, fakekafka.With("retention.ms", "-1"))
		}
		info, err := t.create(topic, configs...)
		if err != nil {
			return err
		}
		newTopicsExpire = newTopicsExpire || isNew && core.Of(k).Backend.HasDefaultRetention(name)
		return load(t, topic, info)
	}
	if in.topics[schemas.Topic] != nil {
		if err := one(schemas.Topic); err != nil {
			return err
		}
	}
	if err := startRegistry(); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(in.topics)) {
		if name == schemas.Topic {
			continue
		}
		if err := one(name); err != nil {
			return err
		}
	}
	return nil
}

// create creates the topic if it is missing, and describes it.
func (t *topicLoad) create(topic *fakekafka.TopicHandle, configs ...fakekafka.TopicConfig) (fakekafka.TopicInfo, error) {
	var createErr error
	if topic.Partitions() == 0 { // the error of Describe would search all topics for a similar name
		createErr = topic.Create(t.partitions, configs...) // fails if a client has just created it
	}
	info, err := topic.Describe()
	if err != nil {
		err = fmt.Errorf("-load: cannot create topic %q (TOPIC=FILE sets another name): %w", topic.Name(), errors.Unwrap(cmp.Or(createErr, err)))
	}
	if core.IsInvalidTopicName(createErr) {
		err = textfmt.Malformed(err)
	}
	return info, err
}

// recordSource returns the next record, or io.EOF.
type recordSource = func() (jsonl.Record, error)

// produce loads the count records that next returns.
func (in *Input) produce(topic *fakekafka.TopicHandle, count int, next recordSource) error {
	if count == 0 {
		return nil
	}
	// Records without timestamps are kept too, because a data directory outlives seven days.
	c := core.Of(topic)
	_, err := c.KeepRecords(topic.Name(), func() error { return c.Load(topic.Name(), core.EncoderOf(topic), next) })
	if rejected := (*jsonl.LineError)(nil); errors.As(err, &rejected) {
		path, line := in.origin(rejected.Line)
		return fmt.Errorf("-load %s: %w", path, &jsonl.LineError{Line: line, Element: rejected.Element, Err: rejected.Err})
	} else if errors.Is(err, memguard.ErrFull) {
		return fmt.Errorf("-load: topic %q: %w", topic.Name(), in.recordsDoNotFit())
	}
	return err
}
