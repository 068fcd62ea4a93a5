package explorer

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// startAtInput makes every group start at the first record of a partition for which it has no
// commit, like a group that was running before the input arrived. Most clients would skip the input,
// because auto.offset.reset defaults to latest. The groups' names are not known in advance, so it
// changes the responses and commits nothing. With Config.OffsetReset, it changes only those to the
// first incarnation of each worker.
func (r *run) startAtInput() {
	k := r.k
	start := func(topic string, partition int32, offset *int64, code int16) {
		if *offset >= 0 || code != 0 {
			return
		}
		if info, err := k.Topic(topic).Describe(); err == nil && partition >= 0 && int(partition) < len(info.Partitions) {
			*offset = info.Partitions[partition].LogStart
			if !r.OffsetReset && info.Partitions[partition].EndOffset > *offset {
				r.blindSpots.offsetReset.Store(true)
			}
		}
	}
	k.On(fakekafka.OffsetFetch).Optional().Rewrite(func(c *fakekafka.Call) {
		resp, ok := c.Response.(*kmsg.OffsetFetchResponse)
		if !ok || c.Process == nil || r.OffsetReset && !startedWithRun(c.Process) {
			return
		}
		for _, t := range resp.Topics {
			for i, p := range t.Partitions {
				start(t.Topic, p.Partition, &t.Partitions[i].Offset, p.ErrorCode)
			}
		}
		for _, g := range resp.Groups {
			for _, t := range g.Topics {
				for i, p := range t.Partitions {
					start(t.Topic, p.Partition, &t.Partitions[i].Offset, p.ErrorCode)
				}
			}
		}
	})
	k.On(fakekafka.ShareGroupHeartbeat).Optional().Before(func(c *fakekafka.Call) {
		if req := c.Request.(*kmsg.ShareGroupHeartbeatRequest); req.MemberEpoch == 0 && req.GroupID != "" {
			_ = k.Group(req.GroupID).SetConfig("share.auto.offset.reset", "earliest") // an error fails the run
		}
	})
}

// startedWithRun reports whether p is neither a restart nor the process of explore.SecondInstance.
func startedWithRun(p *fakekafka.Process) bool {
	return p.Incarnation() == 1 && !strings.HasSuffix(p.Name(), ".2")
}
