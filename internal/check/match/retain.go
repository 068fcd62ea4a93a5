package match

import (
	"cmp"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// maxSpare is how many of the records that an expectation cannot accept are kept for its diff.
const maxSpare = diffDepth + maxListed

// trimBytes is the least growth between two trims.
const trimBytes = 512 << 10

// retained holds the records that an evaluation may accept, and the first of the others. The rest
// are only counted, so that memory depends on the expectation and not on the topic.
type retained struct {
	records []*Record
	bytes   int // of records
	trimmed int // bytes after the last trim
	// diffBytes limits the spare records, and the records that a diff parses. 0 is no limit.
	diffBytes int

	omitted            int
	firstOmitted       position
	omittedExpectedKey bool // by PerKey
	unsorted           bool // some record has arrived ahead of an earlier one
	severalPartitions  bool
}

type position struct {
	partition int32
	offset    int64
}

func (r *Record) position() position { return position{r.Partition, r.Offset} }

func (a position) compare(b position) int {
	return cmp.Or(cmp.Compare(a.partition, b.partition), cmp.Compare(a.offset, b.offset))
}

// sorted returns the records by partition and offset.
func (v *retained) sorted() []*Record {
	if v.unsorted {
		sorted.Func(v.records, func(a, b *Record) int { return a.position().compare(b.position()) })
	}
	return v.records
}

func (v *evaluation) retain(r *Record) {
	if len(v.records) > 0 {
		last := v.records[len(v.records)-1]
		v.unsorted = v.unsorted || r.position().compare(last.position()) < 0
		v.severalPartitions = v.severalPartitions || r.Partition != last.Partition
	}
	v.records = append(v.records, r)
	if v.bytes += r.size(); v.bytes > v.trimmed+v.trimmed/4+trimBytes {
		v.trim()
	}
}

// complete reports whether the rest of a read cannot change the result. A read goes through the
// topic in order, so that holds once Count has its first records.
func (v *evaluation) complete() bool {
	return v.Kind == Count && v.N > 0 && len(v.records) >= v.N && !v.unsorted
}

// trim drops the spare records beyond the limits. A spare record is never accepted later, because
// new records only move it further back.
func (v *evaluation) trim() {
	records := v.sorted()
	v.records, v.bytes = records[:0], 0
	spare, spareBytes, filled := 0, 0, map[string]int{}
	for i, r := range records {
		needed, expectedKey := r.accepted, false
		switch v.Kind {
		case Count, InOrder:
			needed = i < len(v.Patterns)+v.N
		case PerKey:
			if q, patterns := v.queueOf(r); len(patterns) > 0 {
				filled[q]++
				needed, expectedKey = filled[q] <= len(patterns), true
			}
		}
		if !needed {
			spare, spareBytes = spare+1, spareBytes+r.size()
			afterGap := v.omitted > 0 && r.position().compare(v.firstOmitted) > 0
			if afterGap || spare > maxSpare || (spare > 1 && v.exceedsDiff(spareBytes)) {
				if !afterGap {
					v.firstOmitted = r.position()
				}
				v.omitted, v.omittedExpectedKey = v.omitted+1, v.omittedExpectedKey || expectedKey
				continue
			}
		}
		v.records, v.bytes = append(v.records, r), v.bytes+r.size()
	}
	clear(records[len(v.records):])
	v.trimmed = v.bytes
}

func (v *retained) exceedsDiff(bytes int) bool { return v.diffBytes > 0 && bytes > v.diffBytes }

// depth returns how many of the records a diff compares.
func (v *retained) depth(records []*Record) int {
	bytes := 0
	for i, r := range records {
		if bytes += r.size(); i == diffDepth || (i > 0 && v.exceedsDiff(bytes)) {
			return i
		}
	}
	return len(records)
}
