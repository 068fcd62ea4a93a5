package ledger

import (
	"time"

	"github.com/fakekafka/fakekafka/groups"
)

// A data directory keeps groups but not their deliveries. So the ledger accepts the position at
// which a restored owner continues, and is uncertain when another member passes over old records.

// Restore records the log end offset at which the partition was restored.
func (p *Partition) Restore(end int64) { p.restoredEnd = end }

// Restore records a group that was loaded from a data directory, with its members and owners.
func (l *Ledger) Restore(s groups.State, now time.Time) {
	g, _ := l.Group(s.ID)
	l.groups[s.ID] = g
	g.restored, g.consumer = true, s.Protocol != "classic"
	for _, m := range s.Members {
		e := &groups.Event{At: now, Kind: groups.EventAssigned, Member: m.ID, ClientID: m.ClientID, InstanceID: m.InstanceID}
		if m.Protocol == "consumer" && m.Epoch < 0 { // a static member that has left temporarily
			g.member(e)
			continue
		}
		g.change.add(g.member(e))
		for _, e.Partitions = range []map[string][]int32{m.Owned, m.Revoking} {
			g.assign(e)
			for _, tp := range partitionsOf(e) {
				g.withAccount(tp, e.Kind, func(a *account, _ Log) { a.resuming = m.ID })
			}
		}
	}
	g.settle()
}

// resume treats the records below a restored owner's offset as sent, if they predate the restart.
// An empty member is a transactional commit that names none.
func (a *account) resume(member string, offset int64) {
	if a.resuming != "" && (member == a.resuming || member == "") {
		offset = min(offset, a.restoredEnd)
		a.record(&a.sent, Span{0, offset})
		a.reach = max(a.reach, offset)
	}
}

// restartDoubt explains an uncertain finding about records that predate a restart.
const restartDoubt = "the data directory does not record what the group was sent before the restart"
