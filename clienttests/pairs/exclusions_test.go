//go:build long

package pairs

import "slices"

// clientDecides reports whether a client acts within the pause. The latency delays only responses, so a
// client notices a closed connection at once, and a new instance connects at once.
func (p pair) clientDecides() bool {
	first := func(names ...string) bool { return slices.Contains(names, p.first.name) }
	second := func(names ...string) bool { return slices.Contains(names, p.second.name) }
	switch {
	case first("App.Restart") && second("Cluster.DropConnections"):
		return true // the new instance has connected, or has not
	case first("BrokerHandle.Stop", "BrokerHandle.Kill", "BrokerHandle.Remove") && second("App.Stop", "App.Restart"):
		return true // the client's retry of a commit races with its leave
	}
	return false
}
