package supervisor

// RestartAtExit is like Redeploy, but leaves it to the incarnation when to stop.
func (in *Incarnation) RestartAtExit() { in.redeployed.Store(true) }
