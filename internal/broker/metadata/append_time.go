package metadata

import "github.com/fakekafka/fakekafka/partitionlog"

// appendTime returns the time at which a log appends a batch. now is the clock's RecordTime, which
// is wall-clock time while a manual clock is in the past. The manual clock then takes its place if
// the log stamps the batch, or if the batch is too old for wall-clock time. Other batches keep the
// later time, so a test may use timestamps that are far ahead of its clock.
func (st *Store) appendTime(l *partitionlog.Log, now int64, batch []byte) int64 {
	if !st.Clock.Manual() || len(batch) < batchHeaderBytes {
		return now
	}
	cfg, first := l.Config(), partitionlog.Batch(batch).BaseTimestamp()
	isTooOld := first >= 0 && now-first > cfg.TimestampBeforeMaxMs
	if cfg.TimestampType == partitionlog.LogAppendTime || isTooOld {
		return min(now, st.Clock.NowMillis())
	}
	return now
}
