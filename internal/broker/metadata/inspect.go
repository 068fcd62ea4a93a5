package metadata

import (
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// HasTopic reports whether a topic exists.
func (st *Store) HasTopic(name string) bool { return st.Load().Topic(name) != nil }

// LogEnds returns the log start offset and the high watermark of a partition.
func (st *Store) LogEnds(topicName string, index int32) (start, end int64, ok bool) {
	p := st.Load().Partition(topicName, index)
	if p == nil {
		return 0, 0, false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.LogStart(), p.log.HighWatermark(), true
}

// LastStable returns a partition's last stable offset. ok is false if the partition does not exist.
func (st *Store) LastStable(topicName string, index int32) (offset int64, ok bool) {
	p := st.Load().Partition(topicName, index)
	if p == nil {
		return 0, false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.LastStable(), true
}

// CountRecords returns how many records a consumer receives from an offset on. It may stop counting
// once it has found more than limit.
func (st *Store) CountRecords(topicName string, index int32, from int64, readCommitted bool, limit int64) (n int64) {
	p := st.Load().Partition(topicName, index)
	if p == nil {
		return 0
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	readable := ledger.Span{From: from, To: p.log.HighWatermark()}
	if readCommitted {
		readable.To = p.log.LastStable()
	}
	for s := range ledger.RecordsIn(p.log, readable, readCommitted) {
		if n += s.To - s.From; n > limit {
			break
		}
	}
	return n
}
