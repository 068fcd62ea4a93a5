package load

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
)

// loadMarkers marks each topic whose load is unfinished in the data directory, if there is one.
type loadMarkers struct{ dataDir string }

// interrupted returns the partly loaded topics. It unmarks those that are deleted or empty.
func (m loadMarkers) interrupted(k *fakekafka.Cluster) (topics []string, err error) {
	if m.dataDir == "" {
		return nil, nil
	}
	markers := datadir.LoadMarkers(m.dataDir)
	marked, err := markers.Topics()
	for _, name := range marked {
		if info, missing := k.Topic(name).Describe(); missing == nil && OffsetsUsed(info) > 0 {
			topics = append(topics, name)
		} else {
			err = errors.Join(err, markers.Unmark(name))
		}
	}
	return topics, err
}

// during marks the topic until load has succeeded.
func (m loadMarkers) during(topic string, load func() error) error {
	if m.dataDir == "" {
		return load()
	}
	markers := datadir.LoadMarkers(m.dataDir)
	if err := markers.Mark(topic); err != nil {
		return err
	}
	if err := load(); err != nil {
		return err
	}
	return markers.Unmark(topic)
}

// OffsetsUsed returns how many records and markers a topic has ever had.
func OffsetsUsed(info fakekafka.TopicInfo) (n int64) {
	for _, p := range info.Partitions {
		n += p.EndOffset
	}
	return n
}

// resume drops the lines that an interrupted load has stored. Emptying the topic instead could
// lose records that clients have written to it.
func (t *topicLoad) resume(topic *fakekafka.TopicHandle, info fakekafka.TopicInfo, encoder schemas.Encoder, log *slog.Logger) error {
	const anyPartition = -1
	type entry struct {
		content   [sha256.Size]byte
		partition int32
	}
	digest := func(key, value []byte, headers any) [sha256.Size]byte {
		return sha256.Sum256(fmt.Appendf(nil, "%t %x %t %x %x", key == nil, key, value == nil, value, headers))
	}
	stored, records := map[entry]int{}, int64(0)
	for partition := range int32(len(info.Partitions)) {
		for r, err := range topic.ReadUncommitted().Scan(partition, 0) {
			if err != nil {
				return fmt.Errorf("-load: %w", err)
			}
			content := digest(r.Key, r.Value, r.Headers)
			stored[entry{content, partition}]++
			stored[entry{content, anyPartition}]++
			records++
		}
	}
	if records != OffsetsUsed(info) {
		return fmt.Errorf("-load: topic %q is partly loaded and has changed too much to resume; start without -load and delete the topic, or remove the data directory", info.Name)
	}
	log.Warn("resuming an interrupted -load", "topic", info.Name, "stored", records)
	all := t.records.Cursor()
	t.records = jsonl.Spool{}
	for line, end := all.Next(); end == nil; line, end = all.Next() {
		r := line
		_ = r.Encode(info.Name, encoder) // produce reports the error with its line
		anywhere := entry{digest(r.Key, r.Value, r.Headers), anyPartition}
		placed := anywhere
		if r.Partition != nil {
			placed.partition = *r.Partition
		}
		if stored[anywhere] > 0 && stored[placed] > 0 {
			stored[anywhere], stored[placed] = stored[anywhere]-1, stored[placed]-1
			continue
		}
		t.records.Add(&line)
	}
	return nil
}
