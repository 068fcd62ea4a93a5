package metadata

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// An Outage is a period in which a broker did not run.
type Outage struct {
	Broker   int32
	From, To time.Time
}

// outages has the stopped brokers, and the latest outage of each broker that has ended.
type outages struct {
	stoppedAt map[int32]time.Time
	ended     map[int32]Outage
}

func (o *outages) note(now time.Time, broker int32, isAlive bool) {
	if o.ended == nil {
		o.stoppedAt, o.ended = map[int32]time.Time{}, map[int32]Outage{}
	}
	switch from, wasStopped := o.stoppedAt[broker]; {
	case isAlive && wasStopped:
		o.ended[broker] = Outage{Broker: broker, From: from, To: now}
		delete(o.stoppedAt, broker)
	case !isAlive && !wasStopped:
		o.stoppedAt[broker] = now
	}
}

// PastOutages returns the latest outage of each broker that has ended, the latest first. It runs on
// the loop.
func (st *Store) PastOutages() (all []Outage) {
	for _, broker := range sorted.Keys(st.outages.ended) {
		all = append(all, st.outages.ended[broker])
	}
	sorted.Stable(all, func(a, b Outage) int { return b.To.Compare(a.To) })
	return all
}
