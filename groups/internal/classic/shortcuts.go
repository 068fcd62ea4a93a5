package classic

import "github.com/fakekafka/fakekafka/groups/internal/effects"

// This file connects classic groups to package shortcut. Nothing here is one of Kafka's rules.

// startShortInitialDelay reports whether it has started a delay that counts from the last arrival.
func (g *Group) startShortInitialDelay() bool {
	if !g.shortcuts.InitialDelayFromLastArrival {
		return false
	}
	g.joinTimer.Kind, g.joinTimer.Fire = effects.InitialDelayTimer, g.completeJoinPhase
	g.arrivals.Begin(g.ctx, &g.joinTimer, g.rebalanceTimeout())
	return true
}

func (g *Group) inShortInitialDelay() bool {
	return g.shortcuts.InitialDelayFromLastArrival && g.joinTimer.Kind == effects.InitialDelayTimer && g.joinTimer.Running()
}

func (g *Group) memberArrived() {
	if g.inShortInitialDelay() {
		g.arrivals.Joined(g.ctx, &g.joinTimer)
	}
}

// ClientAboutToJoin extends the initial delay for a client that has not joined yet.
func (g *Group) ClientAboutToJoin() {
	if g.inShortInitialDelay() {
		g.arrivals.AboutToJoin(g.ctx, &g.joinTimer)
	}
}
