package broker

import (
	"fmt"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/display"
	"github.com/fakekafka/fakekafka/transactions"
)

// mostHeldUp is how many of the partitions that a transaction holds up are named.
const mostHeldUp = 5

// OpenTransactions says of each transaction that has not ended what it holds up, for messages. On the loop.
func (tc *txnCoordinator) OpenTransactions() (told []string) {
	now := tc.Clock.Now()
	tc.each(func(sh *txnShard) {
		for _, id := range sh.IDs() {
			d, _ := sh.Describe(id)
			var in []string
			offsets := false
			for _, tp := range d.Partitions {
				switch {
				case tp.Topic == protocol.OffsetsTopic:
					offsets = true
				case len(in) < mostHeldUp:
					in = append(in, fmt.Sprintf("%s-%d", tp.Topic, tp.Partition))
				case len(in) == mostHeldUp:
					in = append(in, "…")
				}
			}
			if len(d.Partitions) == 0 || d.State != transactions.Ongoing && d.State != transactions.PrepareCommit && d.State != transactions.PrepareAbort {
				continue
			}
			held := "a group's offsets are pending"
			if len(in) > 0 {
				held = "read_committed consumers are given nothing from it on in " + strings.Join(in, ", ")
				if offsets {
					held += ", and a group's offsets are pending"
				}
			}
			told = append(told, fmt.Sprintf("transactional.id %q%s has been %s for %s: %s until it ends", display.Bounded(id), tc.producerText(id), d.State, now.Sub(time.UnixMilli(d.StartTimestamp)).Round(time.Millisecond), held))
		}
	})
	return told
}

// HeldAt tells whether a group stands at a held step. On the loop.
func (co *coordinator) HeldAt(group string, step groups.Step) bool {
	t := co.Meta.Load().Topic(protocol.OffsetsTopic)
	if t == nil {
		return false
	}
	sh := co.shards[groupPartition(group, len(t.Partitions))]
	return sh != nil && sh.Held(group, step)
}
