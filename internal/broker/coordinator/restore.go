package coordinator

// StartProducerIDsAt sets the first producer ID to allocate.
func (tc *Transactions) StartProducerIDsAt(id int64) { tc.nextProducerID.Store(id - 1) }

// Restored completes the topic deletions that a crash has interrupted, and passes the groups from
// the data directory to the ledger. It runs before the loop starts and before any topic is created.
func (co *Groups) Restored() {
	now := co.Clock.Now()
	for _, sh := range co.order {
		co.apply(now, sh, sh.DeleteStaleOffsets(now, co.Meta.HasStaleOffsets))
	}
	for _, id := range co.IDs() {
		if state, ok := co.State(id); ok {
			co.ledger.Restore(state, now)
		}
	}
}
