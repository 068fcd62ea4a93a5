package diagnose

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// slowReconnect is the time after which a member that may still be running is reported. A classic
// member may reconnect only for its next heartbeat, which is 3 s later by default.
const slowReconnect = 4 * time.Second

// awaited returns a finding for the first few disconnected members that the group waits for. The
// messages leave out the remaining time, so that they stay the same while the problem lasts. waits is
// also true if it is too early for a finding. It runs on the loop.
func (g Group) awaited(s groups.State) (all []Finding, waits bool) {
	disconnected := g.Broker.Groups.Awaited(s)
	for _, d := range disconnected {
		// With the flag, the coordinator is about to remove a member that is gone.
		isDue := (d.IsGone() && !g.Broker.Groups.HasFastRestart()) || time.Since(d.Since) >= slowReconnect
		if !isDue || d.SessionDeadline.IsZero() || len(all) == textfmt.MaxItems {
			continue
		}
		f := Finding{Kind: IdleMember, Group: display.Bounded(g.id), ClientID: display.Bounded(d.ClientID)}
		session := d.SessionDeadline.Sub(d.LastHeartbeat).Round(time.Second)
		f.Message = fmt.Sprintf("group %q waits for member %s (%s) for up to %s after its last heartbeat: %s",
			f.Group, g.label(d.MemberState), display.ShortID(d.ID, d.ClientID), session, g.whyDisconnected(d))
		all = append(all, f)
	}
	return all, len(disconnected) > 0
}

func (g Group) whyDisconnected(d coordinator.Disconnected) string {
	const closed = "its client disconnected without leaving the group"
	switch {
	case d.Why == coordinator.CutOff:
		return "its client has not reconnected since a fault or a broker restart"
	case d.Why == coordinator.OtherConnection:
		return "its client disconnected from the coordinator, and a connection with its client ID is still open"
	case g.Broker.Groups.HasFastRestart():
		return closed
	}
	return closed + g.Broker.Audience.Pick("; use FastForward to skip the wait", "; start fakekafka with -fast-restart to skip such waits")
}
