package main

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/jsonl"
)

// loadMarkers keeps an empty file in the data directory for each topic whose load is unfinished.
type loadMarkers struct{ dataDir string }

func (m loadMarkers) path(topic string) string { return filepath.Join(m.dataDir, "loading", topic) }

// interrupted returns the partly loaded topics. It unmarks those that are deleted or empty.
func (m loadMarkers) interrupted(k *fakekafka.Cluster) (topics []string, err error) {
	if m.dataDir == "" {
		return nil, nil
	}
	entries, err := os.ReadDir(m.path(""))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if info, missing := k.Topic(e.Name()).Describe(); missing == nil && offsetsUsed(info) > 0 {
			topics = append(topics, e.Name())
		} else {
			err = errors.Join(err, os.Remove(m.path(e.Name())))
		}
	}
	return topics, err
}

// during marks the topic until load has succeeded.
func (m loadMarkers) during(topic string, load func() error) error {
	if m.dataDir == "" {
		return load()
	}
	if err := os.MkdirAll(m.path(""), 0o700); err != nil {
		return err
	}
	if err := os.WriteFile(m.path(topic), nil, 0o600); err != nil {
		return err
	}
	m.sync()
	if err := load(); err != nil {
		return err
	}
	defer m.sync()
	return os.Remove(m.path(topic))
}

// sync ignores errors, because not every system can flush a directory.
func (m loadMarkers) sync() {
	for _, path := range []string{m.path(""), m.dataDir} {
		if dir, err := os.Open(path); err == nil {
			_, _ = dir.Sync(), dir.Close()
		}
	}
}

func offsetsUsed(info fakekafka.TopicInfo) (n int64) {
	for _, p := range info.Partitions {
		n += p.EndOffset
	}
	return n
}

// resume drops the lines that an interrupted load has stored. Emptying the topic instead could
// lose records that clients have written to it.
func (t *topicLoad) resume(topic *fakekafka.TopicHandle, info fakekafka.TopicInfo, log *slog.Logger) error {
	records := topic.Records()
	if int64(len(records)) != offsetsUsed(info) {
		return fmt.Errorf("-load: topic %q is partly loaded and has changed too much to resume; start without -load and delete the topic, or remove the data directory", info.Name)
	}
	log.Warn("resuming an interrupted -load", "topic", info.Name, "stored", len(records))
	const anyPartition = -1
	type entry struct {
		content   [sha256.Size]byte
		partition int32
	}
	digest := func(key, value []byte, headers any) [sha256.Size]byte {
		return sha256.Sum256(fmt.Appendf(nil, "%t %x %t %x %x", key == nil, key, value == nil, value, headers))
	}
	stored := map[entry]int{}
	for _, r := range records {
		content := digest(r.Key, r.Value, r.Headers)
		stored[entry{content, r.Partition}]++
		stored[entry{content, anyPartition}]++
	}
	lines, origins := slices.Collect(bytes.Lines(t.lines.Bytes())), t.origins
	t.lines, t.origins = bytes.Buffer{}, nil
	for i, line := range lines {
		var r jsonl.Record
		if err := r.UnmarshalJSON(bytes.TrimSpace(line)); err != nil {
			return err
		}
		anywhere := entry{digest(r.Key, r.Value, r.Headers), anyPartition}
		placed := anywhere
		if r.Partition != nil {
			placed.partition = *r.Partition
		}
		if stored[anywhere] > 0 && stored[placed] > 0 {
			stored[anywhere], stored[placed] = stored[anywhere]-1, stored[placed]-1
			continue
		}
		t.lines.Write(line)
		t.origins = append(t.origins, origins[i])
	}
	return nil
}
