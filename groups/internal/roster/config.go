package roster

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
)

func (r *Roster[M]) config() *model.ProtocolConfig { return r.schema.Config(&r.Ctx.Config) }

// Duration returns the group's own config, or else the broker's value. The name follows the
// protocol's prefix, such as "share.".
func (r *Roster[M]) Duration(name string, broker time.Duration) (d time.Duration, own bool) {
	if d, own = r.Ctx.GroupDuration(r.ID, r.schema.Protocol+"."+name); own {
		return max(d, 0), true
	}
	return broker, false
}

func (r *Roster[M]) inAssignmentInterval() bool {
	d, _ := r.Duration("assignment.interval.ms", r.config().AssignmentInterval)
	return d > 0 && r.assignedAt != 0 && r.Ctx.Now.UnixMilli() < r.assignedAt+d.Milliseconds()
}
