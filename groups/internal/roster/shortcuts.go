package roster

import (
	"github.com/fakekafka/fakekafka/groups/internal/shortcut"
	"github.com/fakekafka/fakekafka/groups/model"
)

// This file connects share and streams groups to package shortcut. A value that the user has set is
// never shortened.

// HeartbeatMillis returns the heartbeat interval for a response.
func (r *Roster[M]) HeartbeatMillis(client model.Client, mayShorten bool) int32 {
	c := r.config()
	d, own := r.Duration("heartbeat.interval.ms", c.HeartbeatInterval)
	if mayShorten && r.Shortcuts.ShortRosterInterval && !own && !c.HeartbeatIntervalSet {
		d = shortcut.RosterInterval(client, d)
	}
	return int32(d.Milliseconds())
}
