//go:build long

package oracle

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// watchRepeatedLookups notes when a client asks again for the latest offset of a partition that it has
// kept. librdkafka does that after later assignments, if one arrived while its first lookup was in
// flight. It then jumps to the new end, although it was already fetching. No broker can foresee that,
// so the records that it passes over do not show that AwaitFetching was early.
func (w *world) watchRepeatedLookups() {
	type lookup struct {
		client    *incarnation
		partition partition
		releases  int
	}
	seen := map[lookup]bool{}
	// A rule that never acts fails the test, so this one also matches the admin client's requests.
	w.k.On(fakekafka.AnyAPI).When(func(c *fakekafka.Call) bool {
		return c.API == fakekafka.ListOffsets || c.Client == "admin"
	}).Observe(func(c *fakekafka.Call) {
		resp, ok := c.Response.(*kmsg.ListOffsetsResponse)
		if !ok {
			return
		}
		w.rec.locked(func() {
			for _, t := range resp.Topics {
				for _, rp := range t.Partitions {
					p := partition{t.Topic, rp.Partition}
					l := lookup{w.rec.clients[c.Client], p, w.rec.releases[p]}
					if l.client == nil || rp.ErrorCode != 0 || !w.rec.exists(p) {
						continue
					}
					if seen[l] {
						w.rec.partitions[p].jumpedTo = rp.Offset
					}
					seen[l] = true
				}
			}
		})
	})
}
