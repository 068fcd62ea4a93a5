package broker

// Settle ends every control call. It waits until the scripted members have reacted, and until each
// freed request is handled or waits for something else. scope is the prefix of the caller's scope.
func (c *Cluster) Settle(scope string) {
	c.Scripts.AwaitIdle(scope)
	if c.Servers.AwaitFreed() { // scripted members may react to those requests, and free others
		c.Scripts.AwaitIdle(scope)
		c.Servers.AwaitFreed()
	}
}

// EndWrite replaces Settle for a call that only appends records. It leaves the wait for the fetches
// that the call has woken to CatchUp, so that the records of consecutive calls can share a response.
func (c *Cluster) EndWrite(scope string) {
	c.writes.Add(1)
	c.Scripts.AwaitIdle(scope)
}

// CatchUp waits for the fetches that were woken before the latest EndWrite. It begins each control,
// read and wait that could otherwise overtake them. It does nothing if its caller blocks the control loop.
func (c *Cluster) CatchUp() {
	writes := c.writes.Load()
	if writes == c.settledWrites.Load() {
		return
	}
	if c.Servers.MayHaveFreed() {
		if c.Loop.IsBlockedByCaller() {
			return
		}
		c.Servers.AwaitFreed()
	}
	c.settledWrites.Store(writes)
}
