//go:build long

package pairs

import "slices"

// clientDecides reports whether the clients' timing decides the result. That is so if a client acts
// within the pause, or if two of the clients' requests are due at the same instant. The latency delays
// only responses, so a client notices a closed connection at once, and a new instance connects at once.
func (p pair) clientDecides() bool {
	first := func(names ...string) bool { return slices.Contains(names, p.first.name) }
	second := func(names ...string) bool { return slices.Contains(names, p.second.name) }
	closesConnection := first("BrokerHandle.Stop", "BrokerHandle.Kill", "BrokerHandle.Remove", "Cluster.DropConnections")
	blocksCommit := p.protocol.name == "kip848" && slices.Contains([]string{"commit", "delayed", "secured"}, p.state.name)
	switch {
	case first("App.Restart") && second("Cluster.DropConnections"):
		return true // the new instance has connected, or has not
	case first("BrokerHandle.Stop", "BrokerHandle.Kill", "BrokerHandle.Remove") && second("App.Stop", "App.Restart"):
		return true // the client's retry of a commit races with its leave
	case closesConnection && blocksCommit && second("Cluster.FastForward", "Group.AwaitFetching"):
		return true // both the commit and the heartbeat are retried, and the commit blocks what follows it
	case p.protocol.name == "classic" && first("MemberHandle.Fence") && second("Group.AwaitFetching"):
		return true // the heartbeat of b comes directly before or after the fenced one of a
	case p.state.name == "beat" && first("App.Stop") && second("Hold.Release", "Cluster.ReleaseAll"):
		return true // b has repeated its held heartbeat on a new connection, and both are released together
	}
	return false
}
