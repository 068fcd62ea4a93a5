package broker

import (
	"slices"
)

// Busy describes the requests in flight, including held and scripted ones. It runs on the loop.
func (c *Cluster) Busy() []string {
	busy := append(c.Servers.InFlight(), c.Scripts.InFlight()...)
	slices.Sort(busy)
	return busy
}
