package repair

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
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
func (p *plan) salvageCatalog() (err error) {
	if err := p.readCatalog(); err != nil {
		return err
	}
	if p.topics, err = datadir.Read(p.Dir, datadir.Topics); err != nil {
		return err
	}
	consistent := p.ListLogs() == nil
	if err := p.completeLogEntries(); err != nil {
		return err
	}
	if err := p.findCopies(); err != nil {
		return err
	}
	unlisted, err := p.MatchFiles()
	if err != nil {
		return err
	}
	unlisted = slices.DeleteFunc(unlisted, func(f *datadir.SegmentFile) bool { return f.Size == 0 })
	newer := slices.ContainsFunc(unlisted, func(f *datadir.SegmentFile) bool { return f.Number > p.LastFile })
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
		p.LastFile = max(p.LastFile, f.Number)
		p.SetAside = append(p.SetAside, f.File)
	}
	return nil
}

// replacesMissingFile reports whether an unlisted file is newer than a missing one in its folder. The
// catalog has then lost the line that switched from one to the other.
func (p *plan) replacesMissingFile(unlisted []*datadir.SegmentFile) bool {
	newest := map[string]int64{}
	for _, f := range unlisted {
		newest[path.Dir(f.File)] = max(newest[path.Dir(f.File)], f.Number)
	}
	for key, l := range p.Loaded {
		partition := p.partitionOf(key)
		current := newest[datadir.FolderName(partition.Topic, partition.Partition)] // earlier releases used other folders
		for _, f := range l.Files {
			if f.Number >= max(current, newest[path.Dir(f.File)]) {
				continue
			}
			_, err := os.Stat(p.Path(f.File))
			if _, tempErr := os.Stat(p.Path(f.File + datadir.TempSuffix)); datadir.IsMissing(err) && datadir.IsMissing(tempErr) {
				return true
			}
		}
	}
	return false
}

// readCatalog loads the intact lines of the catalog and reports the others.
func (p *plan) readCatalog() error {
	const maxListed = 20
	damaged, err := p.ReadIntactLines()
	for _, number := range damaged[:min(len(damaged), maxListed)] {
		p.report("catalog: line %d is damaged", number)
	}
	if len(damaged) > maxListed {
		p.report("catalog: %d more lines are damaged", len(damaged)-maxListed)
	}
	p.rebuilt = len(damaged) > 0
	return err
}

// completeLogEntries removes or adds entries so that each log has a checkpoint and a segment, and
// lists the logs.
func (p *plan) completeLogEntries() error {
	states, err1 := datadir.Read(p.Dir, datadir.Checkpoints)
	entries, err2 := datadir.Read(p.Dir, datadir.Segments)
	allShifts, err3 := datadir.Read(p.Dir, datadir.Shifts)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return err
	}
	firstBase := map[string]int64{}
	for key, e := range entries {
		if _, err := strconv.ParseInt(path.Base(key), 10, 64); err != nil || !datadir.IsSegmentPath(e.File) {
			datadir.Delete(p.Dir, datadir.Segments, key)
		} else if base, ok := firstBase[path.Dir(key)]; !ok || e.Base < base {
			firstBase[path.Dir(key)] = e.Base
		}
	}
	for key, base := range firstBase {
		if _, ok := states[key]; !ok {
			datadir.Put(p.Dir, datadir.Checkpoints, key, datadir.Checkpoint{Start: base, End: base})
		}
	}
	for key := range states {
		if _, ok := firstBase[key]; !ok {
			datadir.Delete(p.Dir, datadir.Checkpoints, key)
		}
	}
	for key := range allShifts {
		if _, ok := firstBase[path.Dir(key)]; !ok {
			datadir.Delete(p.Dir, datadir.Shifts, key)
		}
	}
	return p.ListLogs()
}

// rebuildCatalog makes the catalog agree with the files. It returns the files that fit no log.
func (p *plan) rebuildCatalog(unlisted []*datadir.SegmentFile) (rest []*datadir.SegmentFile, err error) {
	clusters, err := datadir.Read(p.Dir, datadir.Clusters)
	if err != nil {
		return nil, err
	}
	cluster := clusters[""]
	cluster.Starts += lostStarts
	datadir.Put(p.Dir, datadir.Clusters, "", cluster)

	owners := map[string]string{} // topic IDs by the name in their folders
	for id, t := range p.topics {
		owners[datadir.SafeName(t.Name)], owners[fmt.Sprintf("%.200s", t.Name)] = id, id // the second in earlier releases
	}
	lastFile, sizes := p.LastFile, map[string]int{}
	for id, t := range p.topics {
		sizes[id] = len(t.Partitions)
	}
	for _, key := range sorted.Keys(p.Loaded) {
		files, id := p.Loaded[key].Files, path.Dir(key)
		name, _ := splitFolder(files[0].File)
		if _, known := p.topics[id]; !known && owners[name] == "" && p.addTopic(id, name) {
			owners[name] = id
		}
		if p.addPartition(id, p.partitionOf(key).Partition) {
			continue
		}
		for _, f := range files {
			datadir.Delete(p.Dir, datadir.Segments, datadir.Subkey(key, f.Number))
			if _, err := os.Stat(p.Path(f.File)); err == nil {
				rest = append(rest, f)
			}
		}
	}
	for _, f := range unlisted {
		lastFile = max(lastFile, f.Number)
		name, partition := splitFolder(f.File)
		sum := sha256.Sum256([]byte(name))
		if id := hex.EncodeToString(sum[:16]); owners[name] == "" && p.addTopic(id, name) {
			owners[name] = id
		}
		info, err := os.Stat(p.Path(f.File))
		if err != nil {
			return nil, err
		}
		if !p.addPartition(owners[name], partition) {
			rest = append(rest, f)
			continue
		}
		written := info.ModTime().UnixMilli()
		entry := datadir.SegmentEntry{File: f.File, Base: f.Base, Size: unknownSize, Created: written, Modified: written}
		datadir.Put(p.Dir, datadir.Segments, datadir.Subkey(datadir.Subkey(owners[name], int64(partition)), f.Number), entry)
	}
	for _, id := range sorted.Keys(p.topics) {
		t := p.topics[id]
		datadir.Put(p.Dir, datadir.Topics, id, t)
		if size, known := sizes[id]; !known {
			p.report("topic %q: restored from its folders with %d partition(s) and retention.ms=-1; its other configs are lost, and its committed offsets may be", t.Name, len(t.Partitions))
		} else if size < len(t.Partitions) {
			p.report("topic %q: extended to the %d partitions that its folders show", t.Name, len(t.Partitions))
		}
	}
	datadir.Put(p.Dir, datadir.Counters, datadir.LastFileKey, lastFile)
	if err := p.completeLogEntries(); err != nil {
		return nil, err
	}
	_, err = p.MatchFiles() // finds the folders that differ in case again
	return rest, err
}

// addTopic adds a topic whose entry is lost. It rejects an internal topic, because its records are
// useless without the exact number of partitions.
func (p *plan) addTopic(id, name string) bool {
	if _, taken := p.topics[id]; taken || isInternal(name) || name == "." || name == ".." {
		return false
	}
	placement := datadir.Partition{Leader: 1, Replicas: []int32{1}} // the default broker
	for _, other := range sorted.Keys(p.topics) {
		if partitions := p.topics[other].Partitions; len(partitions) > 0 {
			placement = datadir.Partition{Leader: partitions[0].Leader, Replicas: partitions[0].Replicas}
			break
		}
	}
	// The default retention could delete records that the lost configs kept.
	p.topics[id] = datadir.Topic{Name: name, Configs: map[string]string{"retention.ms": "-1"}, Partitions: []datadir.Partition{placement}}
	return true
}

// addPartition extends a topic to include a partition, and reports whether it then exists.
func (p *plan) addPartition(id string, index int32) bool {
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
func (p *plan) partitionOf(key string) transactions.TopicPartition {
	id := path.Dir(key)
	return transactions.TopicPartition{Topic: cmp.Or(p.topics[id].Name, id), Partition: parsePartition(path.Base(key))}
}
