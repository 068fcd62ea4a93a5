package browse

import (
	"cmp"
	"context"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/core"
)

// StartOfLast returns the offset of the last n records of a partition, at the query's isolation
// level and regardless of its search. It counts them, because compaction and transaction markers
// leave offsets without a record. n must be positive.
func (q Query) StartOfLast(ctx context.Context, topic *fakekafka.TopicHandle, p fakekafka.PartitionInfo, n int64) (int64, error) {
	start := q.End(p)
	if n >= start-p.LogStart {
		return p.LogStart, nil
	}
	err := core.Of(topic).Scan(topic.Name(), p.Partition, start-1, true, func(r *match.Record) bool {
		if !q.hides(r) {
			start, n = r.Offset, n-1
		}
		return n > 0 && ctx.Err() == nil
	})
	return start, cmp.Or(err, ctx.Err())
}
