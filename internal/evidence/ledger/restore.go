package ledger

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// A data directory keeps groups but not their deliveries. So the ledger accepts the position at
// which a restored owner continues, and is uncertain when another member passes over old records.

// Restore records the log end offset at which the partition was restored.
func (p *Partition) Restore(end int64) { p.restoredEnd = end }

// Restore records a group that was loaded from a data directory, with its members and owners.
func (l *Ledger) Restore(s model.State, now time.Time) {
	g, _ := l.Group(s.ID)
	l.groups[s.ID] = g
	g.restored, g.used = true, true // a data directory does not say who has committed
	g.setType(s.Protocol == groupstate.Share)
	g.Ownership.Restore(s, now)
	if g.Ownership.IsShare() {
		return
	}
	for _, m := range s.Members {
		for _, tp := range append(partitionsOf(m.Owned), partitionsOf(m.Revoking)...) {
			g.withAccount(tp, model.EventAssigned, func(a *account, _ Log) {
				if a.owner != nil {
					a.resuming = m.ID
				}
			})
		}
	}
}

// resume treats the records below a restored owner's offset as received, if they predate the restart.
// An empty member is a transactional commit that names none.
func (a *account) resume(member string, offset int64) {
	if a.resuming != "" && (member == a.resuming || member == "") {
		offset = min(offset, a.restoredEnd)
		a.accept(&a.deliveries, Span{0, offset})
		a.reach = max(a.reach, offset)
	}
}

// restartDoubt explains an uncertain finding about records that predate a restart.
const restartDoubt = "the data directory does not record what the group was sent before the restart"
