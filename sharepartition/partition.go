package sharepartition

import (
	"slices"
	"sort"
	"time"
)

// Config holds a group's settings. The comments give their Kafka names.
type Config struct {
	LockDuration  time.Duration // share.record.lock.duration.ms
	DeliveryLimit int           // share.delivery.count.limit
	MaxLocks      int           // share.partition.max.record.locks: the size of the window
	ReadCommitted bool          // share.isolation.level
	Renew         bool          // share.renew.acknowledge.enable
	// DeadLetter reports whether the group has a dead-letter topic. Records that are rejected or
	// reach the delivery limit are then Archiving until [Partition.Archive] is called.
	DeadLetter bool
}

// DefaultConfig returns Apache Kafka's defaults.
func DefaultConfig() Config {
	return Config{LockDuration: 30 * time.Second, DeliveryLimit: 5, MaxLocks: 2000, Renew: true}
}

// Partition is the state of one share group on one partition. It is not safe for concurrent use.
type Partition struct {
	cfg        Config
	start, end int64   // the window; no offset from end on has been acquired
	window     []run   // covers the window without gaps
	history    []Range // outcomes below start, without gaps
	forgotten  Cause   // of the offsets below the history
	stored     int64   // the Start of the next Update
}

// run is a range of the window.
type run struct {
	Range
	unit     unit
	deadline int64 // of the lock, in Unix nanoseconds
}

// unit is a range of offsets that entered the window together. It is redelivered together, too.
type unit struct{ first, size int64 }

// New returns a partition that starts at the given offset. Earlier offsets are Skipped with the
// given cause, or Unknown if it is empty.
func New(cfg Config, start int64, cause Cause) *Partition {
	p := &Partition{cfg: cfg, start: start, end: start, stored: start}
	if start == 0 || cause != "" {
		p.forgotten = NoFailure
	}
	if start > 0 && cause != "" {
		p.remember(Range{0, start - 1, Delivery{State: Skipped, Cause: cause}})
	}
	return p
}

// SetConfig changes the settings. Existing locks keep their deadlines.
func (p *Partition) SetConfig(cfg Config) { p.cfg = cfg }

// Window returns the start offset, and the offset from which no record has been acquired yet.
func (p *Partition) Window() (start, end int64) { return p.start, p.end }

// index returns the position of the first run that ends at or after offset.
func (p *Partition) index(offset int64) int {
	return sort.Search(len(p.window), func(i int) bool { return p.window[i].Last >= offset })
}

// isolate splits runs at the borders of a range and returns the runs inside it.
func (p *Partition) isolate(first, last int64) []run {
	from := p.split(first)
	to := p.split(max(first, last+1))
	return p.window[from:to]
}

func (p *Partition) split(offset int64) int {
	i := p.index(offset)
	if i == len(p.window) || p.window[i].First >= offset {
		return i
	}
	p.window = slices.Insert(p.window, i, p.window[i])
	p.window[i].Last, p.window[i+1].First = offset-1, offset
	return i + 1
}

// extend grows the window up to last, as one unit.
func (p *Partition) extend(last int64, d Delivery) {
	if last >= p.end {
		p.window = append(p.window, run{Range: Range{p.end, last, d}, unit: unit{p.end, last - p.end + 1}})
		p.end = last + 1
	}
}

// settle joins equal runs and advances the start offset over finished ones.
func (p *Partition) settle() {
	kept := p.window[:0]
	for _, r := range p.window {
		switch n := len(kept) - 1; {
		case n < 0 && r.State.Finished():
			p.remember(r.Range)
			p.start = r.Last + 1
		case n >= 0 && kept[n].Delivery == r.Delivery &&
			(r.State.Finished() || kept[n].unit == r.unit && kept[n].deadline == r.deadline):
			kept[n].Last = r.Last
		default:
			kept = append(kept, r)
		}
	}
	p.window = kept
}

// become moves a run to a state without a lock.
func (r *run) become(s State, c Cause) {
	r.State, r.Cause, r.Member, r.deadline = s, c, "", 0
}

// archiveAvailable archives the available offsets in a range.
func (p *Partition) archiveAvailable(first, last int64, c Cause) {
	runs := p.isolate(first, last)
	for i := range runs {
		if runs[i].State == Available {
			runs[i].become(Archived, c)
		}
	}
}
