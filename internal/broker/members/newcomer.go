package members

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Newcomer is a client that has asked to become a member. The group may have rejected it.
type Newcomer struct {
	ClientID string
	At       time.Time // wall-clock time
}

// LastNewcomer returns the latest Newcomer, or the zero value.
func (g *Group) LastNewcomer() Newcomer { return g.newcomer }

// isFirstJoin reports whether a request begins a membership. A static classic member may only be
// taking over from its predecessor, so it counts when the shard reports that it has joined.
func isFirstJoin(req *Request) bool {
	m, isJoin := wire.JoinOf(req.Body)
	if isClassic(req.Body) {
		return isJoin && m.ID == "" && m.Instance == nil
	}
	return isJoin
}
