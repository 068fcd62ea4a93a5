package coordinator

// StartProducerIDsAt sets the first producer ID to allocate.
func (tc *Transactions) StartProducerIDsAt(id int64) { tc.nextProducerID.Store(id - 1) }

// RestoreLedger passes the groups that were loaded from a data directory to the ledger. It runs
// before the loop starts.
func (co *Groups) RestoreLedger() {
	for _, id := range co.IDs() {
		if state, ok := co.State(id); ok && state.Protocol != "share" {
			co.ledger.Restore(state, co.Clock.Now())
		}
	}
}
