package coordinator

import "github.com/fakekafka/fakekafka/internal/collections/concurrent"

// AbandonedProducers returns the producer IDs of the ongoing transactions whose instance has crashed
// or failed. Nothing can commit those. It runs on the loop.
func (tc *Transactions) AbandonedProducers() (ids []int64) {
	tc.each(func(sh *txnShard) {
		for id := range sh.ongoing {
			owner := tc.producers[id].owner
			if owner == nil {
				continue
			}
			if end := concurrent.Load(&owner.End); end != nil && end.Crashed {
				d, _ := sh.Describe(id)
				ids = append(ids, d.Producer.ID)
			}
		}
	})
	return ids
}
