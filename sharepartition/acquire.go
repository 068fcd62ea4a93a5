package sharepartition

import (
	"slices"
	"sort"
	"time"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// Request holds the parameters of a ShareFetch for one partition.
type Request struct {
	Member     string
	MaxRecords int
	// Strict makes MaxRecords exact. Otherwise it is rounded up to the end of a batch.
	Strict bool
	// BatchSize is the preferred size of an acquired range.
	BatchSize int
	MaxBytes  int
	// First allows the first batch to exceed MaxBytes.
	First bool
}

// Acquisition is the result of Acquire.
type Acquisition struct {
	Ranges  []Range
	Records int64 // the number of offsets in Ranges
	// Batches contain the ranges and may contain other records. They point into the log.
	Batches [][]byte
	Bytes   int
}

// Acquire locks available records for a member, lowest offsets first.
func (p *Partition) Acquire(now time.Time, log *partitionlog.Log, req Request) Acquisition {
	for req.MaxRecords > 0 {
		p.FollowLogStart(log.LogStart())
		from := p.nextOffset()
		a := acquirer{p: p, log: log, req: req, deadline: now.Add(p.cfg.LockDuration).UnixNano()}
		a.run(from)
		p.settle()
		// If the read found only gaps and aborted records, there may be more behind them.
		if a.Records > 0 || p.nextOffset() == from {
			return a.Acquisition
		}
	}
	return Acquisition{}
}

// acquirer is one read of the log and the acquisition of its records.
type acquirer struct {
	Acquisition
	p        *Partition
	log      *partitionlog.Log
	req      Request
	deadline int64
	read     []partitionlog.Batch
	limit    int64 // for Records
}

func (a *acquirer) run(from int64) {
	p := a.p
	a.limit = int64(a.req.MaxRecords)
	fresh := min(a.limit, p.room())
	if fresh > 0 {
		a.limit = fresh
	}
	if a.read = p.read(a.log, from, fresh, a.req); len(a.read) == 0 {
		return
	}
	first, last := a.read[0].BaseOffset(), a.read[len(a.read)-1].LastOffset()
	if from < first {
		p.archiveAvailable(from, first-1, Gap)
		p.extend(first-1, Delivery{State: Archived, Cause: Gap})
	}
	a.lockUnits(from, last)
	if next := p.end; fresh > 0 && a.Records < a.limit {
		a.admit()
		a.lockUnits(next, last)
	}
	a.collectBatches()
}

// admit extends the window by enough whole batches to reach the limit.
func (a *acquirer) admit() {
	p, available := a.p, Delivery{State: Available}
	through, last := p.end+a.limit-a.Records-1, p.end-1
	for _, b := range a.read {
		if b.BaseOffset() > through {
			break
		}
		if !a.req.Strict && b.BaseOffset()-p.end >= int64(a.req.BatchSize) {
			p.extend(b.BaseOffset()-1, available)
		}
		last = b.LastOffset()
	}
	p.extend(last, available)
}

// lockUnits acquires the available offsets of a range, one unit at a time.
func (a *acquirer) lockUnits(first, last int64) {
	p := a.p
	if p.cfg.ReadCommitted {
		p.archiveAborted(a.log, a.read)
	}
	for first <= min(last, p.end-1) && a.Records < a.limit {
		r := p.window[p.index(first)]
		end := r.Last
		if r.State == Available {
			end = min(last, r.unit.first+r.unit.size-1)
			a.lockUnit(first, end)
		}
		first = end + 1
	}
}

// lockUnit acquires the available offsets of one unit.
//
// Kafka isolates a record that keeps failing. Once a unit has used half of its attempts, it gets a
// response of its own, and the number of its records halves with each further attempt. On its last
// attempt a record is delivered alone.
func (a *acquirer) lockUnit(first, last int64) {
	p, attempts := a.p, a.p.cfg.DeliveryLimit
	threshold := max(2, (attempts+1)/2)
	room := last - first + 1
	if a.req.Strict {
		room = a.limit - a.Records
	}
	if slices.ContainsFunc(p.isolate(first, last), func(r run) bool { return r.State == Available && r.Count >= threshold }) {
		if a.limit = 0; a.Records > 0 {
			return
		}
	}
	var locked []Range
	for i, taken := p.index(first), int64(0); i < len(p.window) && p.window[i].First <= last; i++ {
		r := p.window[i]
		switch {
		case r.State != Available:
			continue
		case attempts > 2 && r.Count == attempts-1:
			room = 1
		case r.Count >= threshold:
			room = min(room, max(1, r.unit.size>>(r.Count-threshold+1)))
		}
		n := min(r.Len(), room-taken)
		if n <= 0 {
			break
		}
		part := &p.isolate(r.First, r.First+n-1)[0]
		part.Delivery, part.deadline = Delivery{State: Acquired, Count: r.Count + 1, Member: a.req.Member}, a.deadline
		locked = appendRange(locked, part.Range)
		taken += n
		a.Records += n
	}
	a.Ranges = append(a.Ranges, locked...)
}

// collectBatches keeps the batches from the first acquired offset to the last.
func (a *acquirer) collectBatches() {
	if len(a.Ranges) == 0 {
		return
	}
	from := sort.Search(len(a.read), func(i int) bool { return a.read[i].LastOffset() >= a.Ranges[0].First })
	for _, b := range a.read[from:] {
		if b.BaseOffset() > a.Ranges[len(a.Ranges)-1].Last && a.Bytes > 0 {
			break
		}
		a.Batches = append(a.Batches, b)
		a.Bytes += len(b)
	}
}
