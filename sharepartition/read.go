package sharepartition

import (
	"iter"
	"sort"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// nextOffset returns the lowest offset that could be acquired.
func (p *Partition) nextOffset() int64 {
	for _, r := range p.window {
		if r.State == Available {
			return r.First
		}
	}
	return p.end
}

// room returns how many offsets may still enter the window.
func (p *Partition) room() int64 { return max(0, int64(p.cfg.MaxLocks)-(p.end-p.start)) }

// FollowLogStart archives the unfinished records that the log no longer has. Acquired ones keep
// their locks. Acquire calls it.
func (p *Partition) FollowLogStart(logStart int64) {
	if logStart > p.start {
		p.archiveAvailable(p.start, logStart-1, Deleted)
		p.extend(logStart-1, Delivery{State: Archived, Cause: Deleted})
		p.commit(nil)
	}
}

// visible yields the batches from an offset on that the isolation level and the window allow.
func (p *Partition) visible(log *partitionlog.Log, from int64) iter.Seq[partitionlog.Batch] {
	return func(yield func(partitionlog.Batch) bool) {
		end := log.HighWatermark()
		if p.cfg.ReadCommitted {
			end = log.LastStable()
		}
		if from >= end || from >= p.end && p.room() == 0 {
			return
		}
		for b := range log.Batches(from) {
			if b.LastOffset() >= end || !yield(b) {
				return
			}
		}
	}
}

// read returns batches from an offset on, up to the one that has fresh offsets beyond the window.
func (p *Partition) read(log *partitionlog.Log, from, fresh int64, req Request) (batches []partitionlog.Batch) {
	size := 0
	for b := range p.visible(log, from) {
		if size += len(b); size > req.MaxBytes && (len(batches) > 0 || !req.First) {
			break
		}
		batches = append(batches, b)
		if b.LastOffset()+1 >= max(p.end, batches[0].BaseOffset())+fresh {
			break
		}
	}
	return batches
}

// Readable returns the number of bytes that a fetch could read. It stops counting at limit.
func (p *Partition) Readable(log *partitionlog.Log, limit int) (size int) {
	for b := range p.visible(log, max(p.nextOffset(), log.LogStart())) {
		if size += len(b); size >= limit {
			break
		}
	}
	return size
}

// archiveAborted archives the available records of those batches whose transactions were aborted.
func (p *Partition) archiveAborted(log *partitionlog.Log, batches []partitionlog.Batch) {
	byProducer := map[int64][]partitionlog.AbortedTxn{}
	for _, t := range log.AbortedTransactions(batches[0].BaseOffset(), batches[len(batches)-1].LastOffset()+1) {
		byProducer[t.ProducerID] = append(byProducer[t.ProducerID], t)
	}
	for _, b := range batches {
		txns := byProducer[b.ProducerID()]
		i := sort.Search(len(txns), func(i int) bool { return txns[i].LastOffset >= b.BaseOffset() })
		if b.Transactional() && !b.Control() && i < len(txns) && txns[i].FirstOffset <= b.BaseOffset() {
			p.archiveAvailable(b.BaseOffset(), b.LastOffset(), Aborted)
		}
	}
}
