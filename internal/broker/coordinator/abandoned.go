package coordinator

import "github.com/fakekafka/fakekafka/internal/collections/concurrent"

// AbandonedProducers returns the producer IDs of the ongoing transactions whose instance has ended,
// in whichever way. Nothing can commit those. It runs on the loop.
func (tc *Transactions) AbandonedProducers() (ids []int64) {
	tc.each(func(sh *txnShard) {
		for id := range sh.ongoing {
			if tc.producers[id].hasEnded() {
				d, _ := sh.Describe(id)
				ids = append(ids, d.Producer.ID)
			}
		}
	})
	return ids
}

// IsAbandoned reports whether the instance that has used a transactional ID last has ended. It runs on the loop.
func (tc *Transactions) IsAbandoned(id string) bool { return tc.producers[id].hasEnded() }

// hasEnded reports whether the producer's instance has ended since its last request.
func (p producer) hasEnded() bool {
	return p.owner != nil && (concurrent.Load(&p.owner.End) != nil || p.stops < p.owner.Stops.Load())
}
