package coordinator

// scopedClient is a client ID within a scope. The scope is its name prefix, or "" for the cluster.
type scopedClient struct{ scope, id string }

// SetShortTimers records whether the clients with this ID have short timers. It may be called from
// any goroutine.
func (co *Groups) SetShortTimers(scope, clientID string, short bool) {
	if key := (scopedClient{scope, clientID}); short {
		co.shortTimers.Store(key, struct{}{})
	} else {
		co.shortTimers.Delete(key)
	}
}

// ForgetShortTimers drops what SetShortTimers recorded for a scope.
func (co *Groups) ForgetShortTimers(scope string) {
	for key := range co.shortTimers.Range {
		if key.(scopedClient).scope == scope {
			co.shortTimers.Delete(key)
		}
	}
}

func (co *Groups) hasShortTimers(scope, clientID string) bool {
	_, ok := co.shortTimers.Load(scopedClient{scope, clientID})
	return ok || scope != "" && co.hasShortTimers("", clientID)
}
