package streams

import (
	"github.com/fakekafka/fakekafka/groups/model"
)

// This file connects streams groups to package shortcut.

// heartbeatMillis returns the heartbeat interval for a response. It stays long while a source topic is
// missing, because a member waits only two intervals for that topic.
func (g *group) heartbeatMillis(c model.Client) int32 {
	problem := g.layout().Problem
	return g.HeartbeatMillis(c, problem == nil || problem.StatusCode != MissingSourceTopics)
}
