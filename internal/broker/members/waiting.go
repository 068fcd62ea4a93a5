package members

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// A join cannot simply wait for its admission: its client would time out, and could not be closed.
// So it regularly gets a response that makes the client retry.

const (
	// shortHold is how long a join waits if its client retries without limit and without an error.
	shortHold = 300 * time.Millisecond
	// longHold is how long any other join waits. Its client may count or report each retry.
	longHold = 5 * time.Second
	// UnattendedLimit is how long joins wait before a test that asks for no size is told.
	UnattendedLimit = 3 * time.Second
)

func recordOf(list []*record, c *Client) *record {
	if i := slices.IndexFunc(list, func(r *record) bool { return r.client == c }); i >= 0 {
		return list[i]
	}
	return nil
}

// keepOut reports whether lockstep keeps a request from the shard. If so, a later effect names it.
func (g *Group) keepOut(wall time.Time, sh Shard, req *Request) bool {
	if !g.InLockstep() || req.Sender.Manual {
		return false
	}
	r := recordOf(g.entering, req.Sender)
	_, isJoinGroup := req.Body.(*kmsg.JoinGroupRequest)
	switch {
	case r != nil && isJoinGroup: // its second JoinGroup waits for those of the other admitted clients
	case g.addsMember(sh, req.Body):
		r = g.enlist(wall, req)
	default:
		// A client that has given up sends a leaving heartbeat, and may stay connected.
		if _, leaves := wire.LeaveOf(req.Body); leaves && wire.Key(req.Body.Key()) == wire.ConsumerGroupHeartbeat {
			g.withdraw(req.Sender)
		}
		return false
	}
	g.rejectJoin(r, wire.NotCoordinator) // a scripted member can send a join while another waits
	r.join, r.since, r.backsOff = req, wall, false
	g.table.timed[g.id] = true
	return true
}

// joinOf is wire.JoinOf for the protocols that lockstep supports, which excludes share and streams.
func joinOf(body kmsg.Request) (member string, instance *string, ok bool) {
	m, isJoin := wire.JoinOf(body)
	return m.ID, m.Instance, isJoin && supportsLockstep(kmsg.Key(body.Key()))
}

// supportsLockstep reports whether lockstep controls the members that join with this API.
func supportsLockstep(key kmsg.Key) bool {
	return key == kmsg.JoinGroup || key == kmsg.ConsumerGroupHeartbeat
}

// addsMember reports whether a request would make the group larger.
func (g *Group) addsMember(sh Shard, body kmsg.Request) bool {
	id, instance, isJoin := joinOf(body)
	if !isJoin || sh.HasMember(g.id, id) {
		return false
	}
	s, _ := sh.State(g.id)
	if isClassic(body) && id != "" && s.Protocol != groupstate.Consumer {
		return false // a classic group rejects an ID that it has not issued
	}
	replaces := func(m model.MemberState) bool { return m.InstanceID == *instance }
	return instance == nil || !slices.ContainsFunc(s.Members, replaces)
}

// enlist returns the record of a join's client, which it adds if needed.
func (g *Group) enlist(wall time.Time, join *Request) *record {
	c := join.Sender
	if r := recordOf(g.waiting, c); r != nil {
		return r
	}
	var topics string
	if c.Process != nil {
		topics = subscriptionOf(join.Body)
	}
	for _, r := range g.waiting {
		isSame := r.client.ID == c.ID && r.client.Process == c.Process && r.client.Within == c.Within && r.topics == topics
		if isSame && r.backsOff && !r.client.Link().Reachable() {
			r.client = c // it has returned from its backoff on a new connection
			return r
		}
	}
	r := &record{phase: waiting, client: c, former: g.removalOf(c), topics: topics, arrived: wall}
	if _, instance, _ := joinOf(join.Body); instance != nil {
		r.instance = *instance
	}
	if r.former != nil {
		r.former.tell(wall) // a rejected commit may have told it
	}
	g.waiting = append(g.waiting, r)
	g.report(model.EventHeld, c, "its join waits, because the group is in lockstep")
	return r
}

func (g *Group) report(kind model.EventKind, c *Client, cause string) {
	g.emit(Effect{Kind: Record, Event: model.Event{Group: g.id, Kind: kind, ClientID: c.ID, Cause: cause}})
}

// rejectJoin responds to a client's waiting join, if it has one.
func (g *Group) rejectJoin(r *record, code wire.Code) {
	if r.join == nil {
		return
	}
	effect := Effect{Kind: Reject, Ticket: r.join.Ticket, Code: code}
	if code == wire.MemberIDRequired {
		// A consumer group accepts the former ID of a classic member. With a new ID, the member would
		// sort differently after a downgrade.
		effect.Member = r.join.member()
	}
	g.emit(effect)
	r.join = nil
}

// retryObsoleteJoins makes classic clients drop their former IDs if the group has been classic since they
// were removed. A classic group rejects such an ID and a consumer group accepts it, so the time of the
// client's retry would otherwise decide.
func (g *Group) retryObsoleteJoins(wall time.Time) {
	for _, r := range g.waiting {
		isObsolete := r.predatesConversion || (r.former != nil && r.former.predatesConversion)
		if isObsolete && r.classicID() != "" {
			r.since = wall
			g.rejectJoin(r, wire.UnknownMemberID)
		}
	}
}

// KeepsOut reports whether a client waits for its admission.
func (g *Group) KeepsOut(c *Client) bool { return recordOf(g.waiting, c) != nil }

// Withdraw forgets a client that waits for its admission.
func (g *Group) Withdraw(c *Client) []Effect {
	g.withdraw(c)
	return g.takeEffects()
}

func (g *Group) withdraw(c *Client) {
	r := recordOf(g.waiting, c)
	g.waiting = slices.DeleteFunc(g.waiting, func(other *record) bool { return other == r })
	if r != nil {
		g.rejectJoin(r, wire.NotCoordinator)
	}
}

// withoutGone removes the clients that have stopped asking to join from a list.
func (g *Group) withoutGone(wall time.Time, list []*record) []*record {
	return slices.DeleteFunc(list, func(r *record) bool {
		gone := r.status(wall) == Gone
		if gone && r.join != nil {
			g.emit(Effect{Kind: Drop, Ticket: r.join.Ticket})
		}
		return gone
	})
}

// retryAfter returns how long a join may wait, and the error that then makes its client retry.
func retryAfter(join *Request) (time.Duration, wire.Code) {
	switch _, classic := join.Body.(*kmsg.JoinGroupRequest); {
	case !classic:
		return shortHold, wire.CoordinatorLoadInProgress
	case join.Traits.Has(clientprofile.RetriesMemberIDRequired):
		// COORDINATOR_LOAD_IN_PROGRESS would use up sarama's retries.
		return shortHold, wire.MemberIDRequired
	}
	return longHold, wire.UnknownMemberID
}

func (r *record) hasLongHold() bool {
	if r.join == nil {
		return false
	}
	hold, _ := retryAfter(r.join)
	return hold == longHold
}

// retryJoins rejects the joins that have waited long enough, and returns when it must run next. Those
// in extended may wait for another client's backoff.
func (g *Group) retryJoins(wall time.Time, extended []*record) (next time.Time) {
	for _, r := range g.waiting {
		if r.client.Scripted { // it has no connection, so it can wait without limit
			continue
		}
		if r.join != nil {
			hold, code := retryAfter(r.join)
			if slices.Contains(extended, r) {
				hold += backoffAllowance
			}
			if due := r.since.Add(hold); wall.Before(due) {
				next = Earlier(next, due)
				continue
			}
			r.backsOff, r.since = r.hasLongHold(), wall
			g.rejectJoin(r, code)
		}
		next = Earlier(next, r.since.Add(retryLimit)) // it is Gone by then, unless it retries
	}
	return next
}

// checkUnattended emits Unattended at each UnattendedLimit for which joins wait and the test asks for
// no size. It returns when it must run next.
func (g *Group) checkUnattended(wall time.Time) time.Time {
	a := &g.admission
	mayBlockTest := func(r *record) bool { return !r.client.Scripted && r.status(wall).SendsNext() }
	switch {
	case a.size() > 0 || !slices.ContainsFunc(g.waiting, mayBlockTest):
		a.unattendedAt = time.Time{}
	case a.unattendedAt.IsZero():
		a.unattendedAt = wall.Add(UnattendedLimit)
	case !wall.Before(a.unattendedAt):
		a.unattendedAt = wall.Add(UnattendedLimit)
		g.emit(Effect{Kind: Unattended})
	}
	return a.unattendedAt
}
