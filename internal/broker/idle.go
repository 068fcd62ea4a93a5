package broker

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/wire"
)

// Busy describes the requests in flight, including held and scripted ones. It runs on the loop.
func (c *Cluster) Busy() []string {
	busy := append(c.Servers.InFlight(), c.Scripts.InFlight()...)
	slices.Sort(busy)
	return busy
}

// onlyWaits are requests that a coordinator parks for no work of its own.
func onlyWaits(k wire.Key) bool { return k == wire.Heartbeat || k == wire.ConsumerGroupHeartbeat }
