package metadata

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// maxBlockedReaders bounds the work of a fetch that an open transaction holds back.
const maxBlockedReaders = 16

// blockedReader is a connection whose latest read stopped at an open transaction.
type blockedReader struct {
	client   string
	activity *ledger.Activity // identifies the connection
	closed   <-chan struct{}
	request  uint64
	stable   int64 // the last stable offset at that read
}

// waiting reports whether the connection still fetches the partition and has not got any further.
func (r blockedReader) waiting(stable int64) bool {
	return !concurrent.Closed(r.closed) && r.stable == stable && !r.activity.Superseded(r.request)
}

// NoteBlocked records that a read_committed consumer has reached an open transaction. closed is
// closed with its connection.
func (l Locked) NoteBlocked(client string, activity *ledger.Activity, closed <-chan struct{}) {
	p, stable := l.p, l.p.log.LastStable()
	p.blocked = slices.DeleteFunc(p.blocked, func(r blockedReader) bool { return r.activity == activity || !r.waiting(stable) })
	if len(p.blocked) < maxBlockedReaders {
		p.blocked = append(p.blocked, blockedReader{client, activity, closed, activity.Request(), stable})
	}
}

// NoteUnblocked records that a connection no longer waits for an open transaction.
func (l Locked) NoteUnblocked(activity *ledger.Activity) {
	l.p.blocked = slices.DeleteFunc(l.p.blocked, func(r blockedReader) bool { return r.activity == activity })
}

// BlockedBy returns the IDs of the clients that wait for a producer's open transaction, sorted, and
// the offset at which they wait.
func (p *Partition) BlockedBy(producerID int64) (clients []string, offset int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if open := p.log.OpenTransactions(); len(open) == 0 || open[0].ProducerID != producerID {
		return nil, 0
	}
	offset = p.log.LastStable()
	for _, r := range p.blocked {
		if r.waiting(offset) {
			clients = append(clients, r.client)
		}
	}
	sorted.Sort(clients)
	return slices.Compact(clients), offset
}
