package metadata

import (
	"time"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// farAheadMs is the default of message.timestamp.after.max.ms since Kafka 4.0.
const farAheadMs = 3_600_000

// appendTime returns the time at which a log appends a batch. now is the clock's RecordTime, which
// is wall-clock time while a manual clock is in the past. The manual clock then takes its place if
// the log stamps the batch, or if the batch is too old for wall-clock time and not far ahead of the
// manual clock. Other batches keep the later time. So a test may use timestamps that are far ahead of
// its clock, and a timestamp between the two times can be too old.
func (st *Store) appendTime(l *partitionlog.Log, now int64, batch []byte) int64 {
	if !st.Clock.Manual() || len(batch) < batchHeaderBytes {
		return now
	}
	cfg, b, manual := l.Config(), partitionlog.Batch(batch), st.Clock.NowMillis()
	first := b.BaseTimestamp()
	isTooOld := first >= 0 && now-first > cfg.TimestampBeforeMaxMs
	isAhead := max(first, b.MaxTimestamp()) >= manual+farAheadMs
	if cfg.TimestampType == partitionlog.LogAppendTime || (isTooOld && !isAhead) {
		return min(now, manual)
	}
	return now
}

// testAppendTime returns the time to pass to appendTime for a batch of the test. That is RecordTime. While a manual clock is
// in the future, wall-clock time takes its place for a batch that is valid only as a client's.
func (st *Store) testAppendTime(cfg partitionlog.Config, batch []byte) int64 {
	now, wall := st.Clock.RecordTime().UnixMilli(), time.Now().UnixMilli()
	if !st.Clock.Manual() || cfg.TimestampType == partitionlog.LogAppendTime {
		return now
	}
	first := partitionlog.Batch(batch).BaseTimestamp()
	isTooOld := func(at int64) bool { return first >= 0 && at-first > cfg.TimestampBeforeMaxMs }
	if isTooOld(now) && !isTooOld(wall) && first-wall <= min(cfg.TimestampAfterMaxMs, farAheadMs) {
		return wall
	}
	return now
}
