package members

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
)

// usualSession is Kafka's default session timeout. It stands for that of a removed member.
const usualSession = 45 * time.Second

// phase is how far a membership has come.
type phase uint8

const (
	waiting  phase = iota // lockstep keeps the client out
	entering              // it is admitted, and waits for the others that are admitted with it
	joined                // it is a member
	removed               // it did not ask to leave, and has not joined again
)

// Status is what a client will do without the test's help.
type Status uint8

const (
	// Silent means that it sends nothing. It is disconnected, paused or crashed, a hold blocks its
	// heartbeat, or a heartbeat is long overdue. A member is also Silent if its client is unknown, or
	// if the coordinator rejects all its heartbeats.
	Silent Status = iota
	// Active means that it is connected and sends its next request.
	Active
	// Passive means that it sends nothing for now, and still counts as heartbeating. A hold blocks a
	// request other than its heartbeat, or it is a scripted member with nothing to do.
	Passive
	// Reconnecting means that it is expected on a new connection.
	Reconnecting
	// Gone means that it has stopped asking to join.
	Gone
)

// Heartbeats reports whether the client keeps its session alive.
func (s Status) Heartbeats() bool { return s == Active || s == Passive }

// SendsNext reports whether the client's next request is on its way.
func (s Status) SendsNext() bool { return s == Active || s == Reconnecting }

// record is the state of one membership.
type record struct {
	phase  phase
	client *Client // once joined, the sender of the member's latest request
	member string  // the member ID, once joined

	// predatesConversion means that the group has changed its protocol since the client was removed or
	// began to wait.
	predatesConversion bool

	// since is when a join last arrived or got its response. After a removal, it is the time of the
	// removal and then the time at which the client was told.
	since time.Time

	// These fields apply while the client is waiting or entering.
	join     *Request  // nil between two retries
	former   *record   // the removed membership that it continues, or nil
	arrived  time.Time // its first join
	instance string    // its group.instance.id
	topics   string    // its subscription, if it belongs to a process
	backsOff bool      // its join has ended a long hold, after which the client may disconnect

	// These fields apply while it is joined.
	others   []*Client // its clients on other connections; closed ones stay until it changes connections
	pace     pace
	rejoin   rejoin
	syncedIn int32 // the generation of its latest SyncGroup response
	outlives bool  // another member of its process has left without it

	// These fields apply after a removal.
	removal Change
	before  *record   // its state until then
	told    bool      // the client knows
	racing  bool      // the client was running, so it returns as soon as it is told
	tellBy  time.Time // when the heartbeat that tells it is overdue
}

func (r *record) becomeRemoved(wall time.Time, removal Change, racing bool) {
	tellBy := r.pace.overdueAt(usualSession, wall)
	before := *r
	*r = record{phase: removed, client: r.client, member: r.member, since: wall, removal: removal, before: &before, racing: racing, tellBy: tellBy}
}

func (r *record) tell(wall time.Time) {
	if !r.told {
		r.told, r.since = true, wall
	}
}

// status returns the status of the record's client. A nil record is Silent.
func (r *record) status(wall time.Time) Status {
	if r == nil || r.pace.stopped || r.rejoin.hasJoinedInVain {
		return Silent
	}
	link := r.link()
	switch {
	case r.hasGivenUp(wall, link):
		return Gone
	case link.Reachable() && !link.Held && !link.Idle:
		return Active
	case !r.client.Scripted && !link.suspended() && r.expectsReconnect(wall, link):
		return Reconnecting
	case link.Reachable():
		return Passive
	}
	return Silent
}

// isReturning reports whether a waiting client was itself a member. A new incarnation of a removed
// process was not.
func (r *record) isReturning() bool {
	return r.former != nil && r.former.client.Process == r.client.Process
}

// hasGivenUp reports whether a client that is kept out has closed, or has stopped retrying.
func (r *record) hasGivenUp(wall time.Time, link Link) bool {
	if r.phase >= joined || r.client.Scripted {
		return false
	}
	closed := !link.Open && !r.backsOff
	stoppedRetrying := r.join == nil && wall.Sub(r.since) >= retryLimit
	return closed || stoppedRetrying
}

// expectsReconnect reports whether a healthy client would be about to open another connection.
func (r *record) expectsReconnect(wall time.Time, link Link) bool {
	switch r.phase {
	case waiting, entering:
		return r.backsOff
	case removed:
		return r.told && r.client.Traits.Has(clientprofile.DisconnectsToRejoin)
	}
	// kafka-go uses a new connection for each generation.
	rejoins := r.pace.rebalancing && wall.Sub(r.pace.responded) < ReconnectLimit
	return !link.Open && (rejoins || wall.Sub(r.disconnectedAt(link)) < r.reconnectLimit(link))
}

// reconnectLimit returns how long a member may take to reconnect, from disconnectedAt.
func (r *record) reconnectLimit(link Link) time.Duration {
	isClassic := r.pace.dictated == 0
	endsFetches := !link.DroppedAt.IsZero() && r.client.Traits.Has(clientprofile.EndsFetchesToRejoin)
	redials := link.BrokerKilled && !isClassic && r.client.Traits.Has(clientprofile.RedialsKilledCoordinator)
	if endsFetches || redials {
		return SlowReconnectLimit
	}
	return ReconnectLimit
}

// disconnectedAt returns the time from which a member could have found its coordinator again, after
// the broker closed its connection or the coordinator moved. Otherwise it is zero.
func (r *record) disconnectedAt(link Link) time.Time {
	if !r.isPaced() {
		return time.Time{}
	}
	return later(link.DroppedAt, r.pace.displaced)
}

// isPaced reports whether a member sends periodic heartbeats, which begin with its first response.
func (r *record) isPaced() bool { return !r.client.Scripted && !r.pace.responded.IsZero() }

// mayReturn reports whether a removed client can be expected to rejoin by itself.
func (r *record) mayReturn(wall time.Time) bool {
	return !r.client.Scripted && !r.client.Link().Crashed && r.status(wall).SendsNext()
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// Earlier returns the earlier of two deadlines, of which the zero time is the latest.
func Earlier(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}
