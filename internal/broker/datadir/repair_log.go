package datadir

import (
	"bytes"
	"math"
	"os"
	"path"
	"slices"
	"sort"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// inspectedFile is what a segment file still holds.
type inspectedFile struct {
	*segmentFile
	source  string // the file that was read; "" if it is missing
	damaged bool
	torn    bool // it is intact up to a torn tail
	shrunk  bool // it has fewer bytes than the catalog says
	short   bool // it may lack batches that were appended after the checkpoint
	batches []salvaged
	after   loss
}

// repairLog plans the repair of one log, if it needs one.
func (p *repairPlan) repairLog(key string) error {
	l, partition := p.loaded[key], p.partitionOf(key)
	files, err := p.inspectFiles(l)
	if err != nil {
		return err
	}
	damaged := slices.ContainsFunc(files, func(f *inspectedFile) bool { return f.damaged })
	if damaged && partition.Topic == transactionsTopic {
		p.coordinators.transactionsLost = true
	}
	m := mend(p, key, files)
	if isInternal(partition.Topic) {
		for _, b := range m.batches {
			p.coordinators.read(partition.Topic, b)
		}
		if m.lost {
			m.report("%s", internalLosses[partition.Topic])
		}
	}
	if !damaged && (!p.coordinators.transactionsLost || partition.Topic == transactionsTopic) {
		return nil
	}

	state := m.checkpoint(l.shifts)
	Put(p.Dir, checkpoints, key, state)
	for _, s := range l.shifts {
		if s.offset >= state.End {
			Delete(p.Dir, shifts, subkey(key, s.offset))
		}
	}
	base := files[0].Base
	if m.emptied {
		base = state.Start
	}
	p.replaceFiles(key, files, base, m.batches)
	return nil
}

// inspectFiles reads a log's files.
func (p *repairPlan) inspectFiles(l *loadedLog) ([]*inspectedFile, error) {
	files := make([]*inspectedFile, len(l.files))
	limit := int64(math.MaxInt64) // the base offset of the next file that exists
	for i, f := range slices.Backward(l.files) {
		var err error
		if files[i], err = p.inspectFile(f, l.checkpoint.End, limit, i == len(files)-1); err != nil {
			return nil, err
		}
		if files[i].source != "" {
			limit = f.Base
		}
	}
	return files, nil
}

// inspectFile reads a file whose batches lie below limit. end is the offset of the log's checkpoint.
func (p *repairPlan) inspectFile(entry *segmentFile, end, limit int64, last bool) (*inspectedFile, error) {
	f := &inspectedFile{segmentFile: entry, source: entry.File}
	data, err := os.ReadFile(p.path(f.File))
	if isMissing(err) {
		f.damaged, f.source = true, f.File+tempSuffix // an interrupted repair may have left it there
		if data, err = os.ReadFile(p.path(f.source)); err != nil || !f.isIntact(data, end, false) {
			f.source, f.after, f.short = "", lostAnything, last
			return f, nil
		}
	} else if err != nil {
		return nil, err
	}
	size, whole := int64(len(data)), *entry
	if whole.isIntact(data, end, last) {
		*entry, f.torn = whole, whole.Size < size
		for rest := data[f.Skip:f.Size]; len(rest) > 0; rest = rest[batchSize(rest):] {
			f.batches = append(f.batches, salvaged{Batch: rest[:batchSize(rest)]})
		}
		return f, nil
	}
	dense := end
	if p.rebuilt {
		dense = math.MaxInt64 // a lost line may have recorded a compaction
	} else if size == f.Size {
		limit = min(limit, end)
	}
	f.damaged = true
	f.batches, f.after = salvage(data, f.Base, limit, dense)
	if f.shrunk = size < f.Size; f.shrunk {
		f.after = lostAnything
	}
	f.short = last && size != f.Size && f.after != lostNothing
	return f, nil
}

// replaceFiles divides the mended batches among the log's files, and replaces the files that differ.
// base is the base offset of the first segment.
func (p *repairPlan) replaceFiles(key string, files []*inspectedFile, base int64, batches []partitionlog.Batch) {
	next, first := base, true
	for i, f := range files {
		n, last := len(batches), i == len(files)-1
		if !last {
			n = sort.Search(n, func(j int) bool { return batches[j].BaseOffset() >= files[i+1].Base })
		}
		own, entry := batches[:n], f.segmentEntry
		batches = batches[n:]
		if entry.Base = max(entry.Base, next); first {
			entry.Base = base
		}
		same := !f.damaged && !f.torn && slices.EqualFunc(own, f.batches, func(a partitionlog.Batch, b salvaged) bool { return &a[0] == &b.Batch[0] })
		if !same {
			Delete(p.Dir, segments, subkey(key, f.number))
			if f.source != "" {
				p.SetAside = append(p.SetAside, f.source)
			}
			if n == 0 && !last {
				continue
			}
		}
		if first = false; n > 0 {
			next = own[n-1].LastOffset() + 1
		}
		if same {
			Put(p.Dir, segments, subkey(key, f.number), entry)
		} else {
			p.addFile(key, entry, own)
		}
	}
}

// addFile plans a new file that replaces the one in entry.
func (p *repairPlan) addFile(key string, entry segmentEntry, batches []partitionlog.Batch) {
	p.lastFile++
	folder := path.Dir(entry.File)
	if t, ok := p.topics[path.Dir(key)]; ok && isSegmentPath(segmentName(folderName(t.Name, 0), 0, 0)) {
		folder = folderName(t.Name, p.partitionOf(key).Partition)
	}
	entry.File, entry.Size, entry.Skip, entry.HeaderCRC = segmentName(folder, entry.Base, p.lastFile), 0, 0, 0
	f, chunks := segmentFile{segmentEntry: entry}, convert(batches, func(b partitionlog.Batch) []byte { return b })
	f.add(chunks)
	Put(p.Dir, segments, subkey(key, p.lastFile), f.segmentEntry)
	p.newFiles = append(p.newFiles, newFile{f.File, [][]byte{bytes.Join(chunks, nil)}})
}
