package metadata

import (
	"fmt"
	"math"
	"slices"

	"github.com/fakekafka/fakekafka/internal/kafka/recordstream"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// scanBatches is how many batches ScanLog collects at first. It doubles up to maxScanBatches, so
// that a short scan is cheap and a long one never holds the partition's lock for long.
const (
	scanBatches    = 16
	maxScanBatches = 4096
)

// backwardWindow is how many bytes of records a backward scan holds at first. It decodes a larger
// batch several times. recordMemory is about what a record takes without its data.
const (
	backwardWindow = 2 << 20
	recordMemory   = 128
)

// ScanMode selects the direction and the end of a scan.
type ScanMode int

// The modes of ScanLog.
const (
	Forward  ScanMode = iota // up to the high watermark
	Backward                 // from the high watermark or below, down to the log start
	ToLogEnd                 // forward, including the records that lack replicas
)

// ScanLog calls yield for the records from an offset on, until yield returns false. It decodes one
// record at a time and holds no lock during yield. yield may keep the record's slices, but must not
// modify them. hidden is as in ReadLog.
func (st *Store) ScanLog(name string, index int32, from int64, mode ScanMode, yield func(r *partitionlog.Record, hidden string) bool) error {
	p, err := st.findPartition(name, index)
	if err != nil {
		return err
	}
	p.mu.Lock()
	s := logScan{low: max(p.log.LogStart(), from), high: p.log.HighWatermark(), hold: st.Guard.Meter(), unlimited: st.Guard == nil}
	switch mode {
	case Backward:
		s.low, s.high = p.log.LogStart(), min(s.high-1, from)+1
	case ToLogEnd:
		s.high = p.log.End()
	}
	hidden := hiddenRecords(p.log, s.low)
	p.mu.Unlock()

	s.codecs = st.Codecs.Get().(*partitionlog.Codecs)
	defer st.Codecs.Put(s.codecs)
	defer recordstream.Set(s.codecs, nil)
	stopped := false
	visit := func(r *partitionlog.Record) bool {
		stopped = !yield(r, hidden(*r))
		return !stopped
	}
	read := s.forward
	if mode == Backward {
		read = s.backward
	}
	for n := scanBatches; s.low < s.high; n = min(2*n, maxScanBatches) {
		p.mu.Lock()
		batches := nextBatches(p.log, s.low, s.high, n, mode == Backward)
		p.mu.Unlock()
		if len(batches) == 0 {
			break
		}
		for _, b := range batches {
			if err := read(b, visit); err != nil {
				return fmt.Errorf("%s-%d: cannot read the batch at offset %d: %w", name, index, b.BaseOffset(), err)
			} else if stopped {
				return nil
			}
		}
	}
	return nil
}

// logScan holds the offsets [low, high) that a scan has yet to read.
type logScan struct {
	low, high int64
	codecs    *partitionlog.Codecs
	hold      func(bytes int) error
	unlimited bool // the process has no memory limit
}

// decode calls yield for the records of b that the scan has yet to read.
func (s *logScan) decode(b partitionlog.Batch, yield func(*partitionlog.Record) bool) error {
	if b.Control() {
		return nil
	}
	recordstream.Set(s.codecs, &recordstream.Stream{From: s.low, Hold: s.hold, Yield: func(record any) bool {
		r := record.(*partitionlog.Record)
		return r.Offset < s.high && yield(r)
	}})
	_, err := partitionlog.DecodeBatch(nil, b, s.codecs)
	return err
}

func (s *logScan) forward(b partitionlog.Batch, yield func(*partitionlog.Record) bool) error {
	err := s.decode(b, yield)
	s.low = max(s.low, b.LastOffset()+1)
	return err
}

func (s *logScan) backward(b partitionlog.Batch, yield func(*partitionlog.Record) bool) error {
	for limit := backwardWindow; s.high > b.BaseOffset(); {
		var window []partitionlog.Record
		size, next := 0, b.BaseOffset()
		err := s.decode(b, func(r *partitionlog.Record) bool {
			window = append(window, *r)
			for size += decodedSize(r); size > limit && len(window) > 1; next = window[0].Offset {
				size -= decodedSize(&window[0])
				window[0], window = partitionlog.Record{}, window[1:]
			}
			return true
		})
		if err != nil {
			return err
		}
		for i := range slices.Backward(window) {
			if !yield(&window[i]) {
				return nil
			}
		}
		if s.high = next; s.unlimited && limit < math.MaxInt/2 {
			limit *= 2 // so that a whole scan decodes the batch only a few times
		}
	}
	return nil
}

func decodedSize(r *partitionlog.Record) int {
	return recordMemory + maxEncodedSize(r) + len(r.Headers)*recordMemory/4
}

// Extent returns the log start offset, the last stable offset, and the high watermark or the offset after the
// last record that is not a transaction marker, whichever is larger. See Truncations for the last result.
//
// Unlike Kafka's, this last stable offset stays below the log start while a transaction has deleted
// records, because assertions must read their copies again once it has ended.
func (p *Partition) Extent() (start, stable, end int64, truncations []int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.replicas != nil {
		truncations = p.replicas.truncations
	}
	// Below min.insync.replicas the log grows past the high watermark.
	if end = p.log.HighWatermark(); end < p.log.End() {
		end = p.endOfRecords(end)
	}
	stable = p.log.LastStable()
	if open := p.log.OpenTransactions(); len(open) > 0 {
		stable = min(stable, open[0].FirstOffset)
	}
	return p.log.LogStart(), stable, end, truncations
}

// endOfRecords requires p.mu.
func (p *Partition) endOfRecords(from int64) int64 {
	end := from
	for b := range p.log.Batches(from) {
		if !b.Control() && b.RecordCount() > 0 {
			end = b.LastOffset() + 1
		}
	}
	return end
}

// nextBatches returns about n batches from one end of the offsets [low, high), in scan order.
func nextBatches(l *partitionlog.Log, low, high int64, n int, backward bool) (batches []partitionlog.Batch) {
	low = max(low, l.LogStart())
	if !backward {
		for b := range l.Batches(low) {
			if b.BaseOffset() >= high || len(batches) == n {
				break
			}
			batches = append(batches, b)
		}
		return batches
	}
	// A log only iterates forward. Widen the window until it reaches across what was compacted.
	for from, width := high, int64(n); len(batches) == 0 && from > low; width *= 2 {
		from = max(low, high-width)
		for b := range l.Batches(from) {
			if b.BaseOffset() >= high {
				break
			}
			batches = append(batches, b)
		}
	}
	slices.Reverse(batches)
	return batches
}
