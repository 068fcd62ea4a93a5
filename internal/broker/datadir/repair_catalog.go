package datadir

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/sorted"
	"github.com/fakekafka/fakekafka/transactions"
)

const (
	// unknownSize is the size in the entry of a segment file that the catalog had lost.
	unknownSize = -1
	// maxRebuiltPartitions limits the partitions that a folder's name can add to a topic.
	maxRebuiltPartitions = 1 << 20
	// lostStarts is more than the starts that lost lines can hold. Each start has its own IDs.
	lostStarts = 1000
)

// salvageCatalog loads the intact lines of the catalog, and lists the logs. If lines are lost, it
// adds the topics and segments that the files show.
func (p *repairPlan) salvageCatalog() (err error) {
	if err := p.readIntactLines(); err != nil {
		return err
	}
	if p.topics, err = Read(p.Dir, Topics); err != nil {
		return err
	}
	consistent := p.listLogs() == nil
	if err := p.completeLogEntries(); err != nil {
		return err
	}
	if err := p.findCopies(); err != nil {
		return err
	}
	unlisted, err := p.matchFiles()
	if err != nil {
		return err
	}
	unlisted = slices.DeleteFunc(unlisted, func(f *segmentFile) bool { return f.Size == 0 })
	newer := slices.ContainsFunc(unlisted, func(f *segmentFile) bool { return f.number > p.lastFile })
	if !p.rebuilt && (newer || !consistent || p.replacesMissingFile(unlisted)) {
		p.rebuilt = true
		p.report("catalog: lines are missing")
	}
	if p.rebuilt {
		p.report("catalog: changes to topics, configs, users, quotas and ACLs in the lost lines are undone")
		if unlisted, err = p.rebuildCatalog(unlisted); err != nil {
			return err
		}
	}
	for _, f := range unlisted {
		p.report("%s: the file belongs to no partition", f.File)
		p.lastFile = max(p.lastFile, f.number)
		p.SetAside = append(p.SetAside, f.File)
	}
	return nil
}

// replacesMissingFile reports whether an unlisted file is newer than a missing one in its folder. The
// catalog has then lost the line that switched from one to the other.
func (p *repairPlan) replacesMissingFile(unlisted []*segmentFile) bool {
	newest := map[string]int64{}
	for _, f := range unlisted {
		newest[path.Dir(f.File)] = max(newest[path.Dir(f.File)], f.number)
	}
	for key, l := range p.loaded {
		partition := p.partitionOf(key)
		current := newest[folderName(partition.Topic, partition.Partition)] // earlier releases used other folders
		for _, f := range l.files {
			if f.number >= max(current, newest[path.Dir(f.File)]) {
				continue
			}
			_, err := os.Stat(p.path(f.File))
			if _, tempErr := os.Stat(p.path(f.File + tempSuffix)); isMissing(err) && isMissing(tempErr) {
				return true
			}
		}
	}
	return false
}

// readIntactLines applies the lines that match their checksum.
func (p *repairPlan) readIntactLines() error {
	data, err := os.ReadFile(p.path(catalogFile))
	if err != nil {
		return err
	}
	c := &p.catalog
	c.entries, c.staged = tables{}, tables{}
	const maxListed = 20
	number, lost, owners := 0, 0, map[string]string{}
	for line := range bytes.Lines(data) {
		number++
		change, ok := decodeLine(line)
		if !ok && (number == 1 || !isTornLine(line)) {
			if lost++; lost <= maxListed {
				p.report("catalog: line %d is damaged", number)
			}
		}
		if !ok {
			continue
		}
		for table, entries := range change {
			for key, value := range entries {
				c.apply(table, key, value)
			}
		}
		// If the deletion of a topic is lost, a later topic with its name replaces it.
		for id, value := range change[string(Topics)] {
			if name := topicName(value); name != "" {
				if earlier, ok := owners[name]; ok && earlier != id {
					c.apply(string(Topics), earlier, nil)
				}
				owners[name] = id
			}
		}
	}
	if lost > maxListed {
		p.report("catalog: %d more lines are damaged", lost-maxListed)
	}
	p.rebuilt = lost > 0
	return nil
}

// completeLogEntries removes or adds entries so that each log has a checkpoint and a segment, and
// lists the logs.
func (p *repairPlan) completeLogEntries() error {
	states, err1 := Read(p.Dir, checkpoints)
	entries, err2 := Read(p.Dir, segments)
	allShifts, err3 := Read(p.Dir, shifts)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return err
	}
	firstBase := map[string]int64{}
	for key, e := range entries {
		if _, err := strconv.ParseInt(path.Base(key), 10, 64); err != nil || !isSegmentPath(e.File) {
			Delete(p.Dir, segments, key)
		} else if base, ok := firstBase[path.Dir(key)]; !ok || e.Base < base {
			firstBase[path.Dir(key)] = e.Base
		}
	}
	for key, base := range firstBase {
		if _, ok := states[key]; !ok {
			Put(p.Dir, checkpoints, key, checkpoint{Start: base, End: base})
		}
	}
	for key := range states {
		if _, ok := firstBase[key]; !ok {
			Delete(p.Dir, checkpoints, key)
		}
	}
	for key := range allShifts {
		if _, ok := firstBase[path.Dir(key)]; !ok {
			Delete(p.Dir, shifts, key)
		}
	}
	return p.listLogs()
}

// rebuildCatalog makes the catalog agree with the files. It returns the files that fit no log.
func (p *repairPlan) rebuildCatalog(unlisted []*segmentFile) (rest []*segmentFile, err error) {
	clusters, err := Read(p.Dir, Clusters)
	if err != nil {
		return nil, err
	}
	cluster := clusters[""]
	cluster.Starts += lostStarts
	Put(p.Dir, Clusters, "", cluster)

	owners := map[string]string{} // topic IDs by the name in their folders
	for id, t := range p.topics {
		owners[safeName(t.Name)], owners[fmt.Sprintf("%.200s", t.Name)] = id, id // the second in earlier releases
	}
	lastFile, sizes := p.lastFile, map[string]int{}
	for id, t := range p.topics {
		sizes[id] = len(t.Partitions)
	}
	for _, key := range sorted.Keys(p.loaded) {
		files, id := p.loaded[key].files, path.Dir(key)
		name, _ := splitFolder(files[0].File)
		if _, known := p.topics[id]; !known && owners[name] == "" && p.addTopic(id, name) {
			owners[name] = id
		}
		if p.addPartition(id, p.partitionOf(key).Partition) {
			continue
		}
		for _, f := range files {
			Delete(p.Dir, segments, subkey(key, f.number))
			if _, err := os.Stat(p.path(f.File)); err == nil {
				rest = append(rest, f)
			}
		}
	}
	for _, f := range unlisted {
		lastFile = max(lastFile, f.number)
		name, partition := splitFolder(f.File)
		sum := sha256.Sum256([]byte(name))
		if id := hex.EncodeToString(sum[:16]); owners[name] == "" && p.addTopic(id, name) {
			owners[name] = id
		}
		info, err := os.Stat(p.path(f.File))
		if err != nil {
			return nil, err
		}
		if !p.addPartition(owners[name], partition) {
			rest = append(rest, f)
			continue
		}
		written := info.ModTime().UnixMilli()
		entry := segmentEntry{File: f.File, Base: f.Base, Size: unknownSize, Created: written, Modified: written}
		Put(p.Dir, segments, subkey(subkey(owners[name], int64(partition)), f.number), entry)
	}
	for _, id := range sorted.Keys(p.topics) {
		t := p.topics[id]
		Put(p.Dir, Topics, id, t)
		if size, known := sizes[id]; !known {
			p.report("topic %q: restored from its folders with %d partition(s) and retention.ms=-1; its other configs are lost, and its committed offsets may be", t.Name, len(t.Partitions))
		} else if size < len(t.Partitions) {
			p.report("topic %q: extended to the %d partitions that its folders show", t.Name, len(t.Partitions))
		}
	}
	Put(p.Dir, counters, lastFileKey, lastFile)
	if err := p.completeLogEntries(); err != nil {
		return nil, err
	}
	_, err = p.matchFiles() // finds the folders that differ in case again
	return rest, err
}

// addTopic adds a topic whose entry is lost. It rejects an internal topic, because its records are
// useless without the exact number of partitions.
func (p *repairPlan) addTopic(id, name string) bool {
	if _, taken := p.topics[id]; taken || isInternal(name) || name == "." || name == ".." {
		return false
	}
	placement := Partition{Leader: 1, Replicas: []int32{1}} // the default broker
	for _, other := range sorted.Keys(p.topics) {
		if partitions := p.topics[other].Partitions; len(partitions) > 0 {
			placement = Partition{Leader: partitions[0].Leader, Replicas: partitions[0].Replicas}
			break
		}
	}
	// The default retention could delete records that the lost configs kept.
	p.topics[id] = Topic{Name: name, Configs: map[string]string{"retention.ms": "-1"}, Partitions: []Partition{placement}}
	return true
}

// addPartition extends a topic to include a partition, and reports whether it then exists.
func (p *repairPlan) addPartition(id string, index int32) bool {
	t := p.topics[id]
	if len(t.Partitions) == 0 || index < 0 || index >= maxRebuiltPartitions {
		return false
	}
	for len(t.Partitions) <= int(index) {
		t.Partitions = append(t.Partitions, t.Partitions[0])
	}
	p.topics[id] = t
	return true
}

// splitFolder returns the name and the partition in the folder of a segment file.
func splitFolder(file string) (name string, partition int32) {
	folder := path.Base(path.Dir(file))
	at := strings.LastIndex(folder, "-")
	return folder[:at], parsePartition(folder[at+1:])
}

// parsePartition returns -1 for an invalid number.
func parsePartition(text string) int32 {
	n, err := strconv.ParseInt(text, 10, 32)
	if err != nil {
		return -1
	}
	return int32(n)
}

// partitionOf returns the partition of a log. It uses the ID for a topic that has no entry.
func (p *repairPlan) partitionOf(key string) transactions.TopicPartition {
	id := path.Dir(key)
	return transactions.TopicPartition{Topic: cmp.Or(p.topics[id].Name, id), Partition: parsePartition(path.Base(key))}
}

// topicName returns the name in a topic's entry, or "" for a deletion.
func topicName(entry []byte) string {
	var t struct{ Name string }
	_ = json.Unmarshal(entry, &t) // Topics.Read reports an invalid entry
	return t.Name
}
