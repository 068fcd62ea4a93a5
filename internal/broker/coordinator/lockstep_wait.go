package coordinator

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file holds joins at the gate of a group in lockstep. A join cannot simply wait: its client
// would time out, and could not be closed. So it regularly gets a response that makes the client
// retry. All times are wall-clock times, and all functions run on the loop.

const (
	// shortHold is how long a join waits if its client retries without limit and without an error.
	shortHold = 300 * time.Millisecond
	// longHold is how long any other join waits. Its client may count or report each retry.
	longHold = 5 * time.Second
)

// candidate is a client that has asked to join. The gate remembers it between its retries.
type candidate struct {
	client   MemberClient
	returns  bool            // it was a member, and did not ask to leave
	join     *waitingRequest // nil between two retries
	since    time.Time       // when join arrived or got its response
	backsOff bool            // its join has ended a long hold, after which kafka-go disconnects
}

func candidateOf(list []*candidate, client MemberClient) *candidate {
	if i := slices.IndexFunc(list, func(c *candidate) bool { return c.client == client }); i >= 0 {
		return list[i]
	}
	return nil
}

// keepOut reports whether a request must wait at the gate, and if so makes it wait.
func (co *Groups) keepOut(g *gate, sh *shard, w *waitingRequest) bool {
	if w.sender == nil || !w.sender.Automatic() { // the test itself sends this request
		return false
	}
	c := candidateOf(g.entering, w.sender)
	if _, second := w.body.(*kmsg.JoinGroupRequest); c == nil || !second {
		if !addsMember(sh, w.body) {
			// A client that has given up sends a leaving heartbeat, and may stay connected.
			if req, ok := w.body.(*kmsg.ConsumerGroupHeartbeatRequest); ok && req.MemberEpoch < 0 {
				co.Withdraw(g.group, w.sender)
			}
			return false
		}
		c = co.enlist(g, w.sender)
	}
	if c.join != nil { // only a scripted member can have two requests waiting
		c.reject(wire.NotCoordinator)
	}
	c.join, c.since, c.backsOff = w, time.Now(), false
	if w.deliver == nil {
		w.likelyWaits = true // so that the shard sends no second update
		w.updates <- requestUpdate{keptOut: true}
	}
	return true
}

// addsMember reports whether a request would make its group larger.
func addsMember(sh *shard, body kmsg.Request) bool {
	var k memberKey
	var instance *string
	switch req := body.(type) {
	case *kmsg.JoinGroupRequest:
		k, instance = memberKey{req.Group, req.MemberID}, req.InstanceID
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if req.MemberEpoch != 0 {
			return false
		}
		k, instance = memberKey{req.Group, req.MemberID}, req.InstanceID
	default:
		return false
	}
	if sh.HasMember(k.group, k.member) {
		return false
	}
	s, _ := sh.State(k.group)
	replaces := instance != nil && slices.ContainsFunc(s.Members, func(m groups.MemberState) bool { return m.InstanceID == *instance })
	// A classic group rejects an ID that it has not issued, whereas a consumer group adds the member.
	_, classic := body.(*kmsg.JoinGroupRequest)
	hasClassicID := classic && k.member != "" && s.Protocol != "consumer"
	return !replaces && !hasClassicID
}

// enlist returns a client's candidate, which it adds if needed.
func (co *Groups) enlist(g *gate, client MemberClient) *candidate {
	if c := candidateOf(g.candidates, client); c != nil {
		return c
	}
	for _, c := range g.candidates {
		if c.backsOff && !c.client.Alive() && c.client.ClientID() == client.ClientID() {
			c.client = client
			return c
		}
	}
	c := &candidate{client: client}
	if t := co.turnovers[g.group]; t != nil {
		if i := t.removalOf(client.ClientID()); i >= 0 {
			c.returns = true
			t.removed[i].tell() // a rejected commit may have told it
		}
	}
	g.candidates = append(g.candidates, c)
	co.Journal.Add(groups.Event{
		At: co.Clock.Now(), Group: g.group, Kind: groups.EventHeld, ClientID: client.ClientID(),
		Cause: "its join waits, because the group is in lockstep",
	})
	return c
}

// retryAfter returns how long a join may wait, and the error that then makes its client retry.
func retryAfter(w *waitingRequest) (time.Duration, wire.Code) {
	req, classic := w.body.(*kmsg.JoinGroupRequest)
	switch {
	case !classic:
		return shortHold, wire.CoordinatorLoadInProgress
	case req.Version >= 4 && w.client.Software != "":
		// The response has no ID, so the client asks again. COORDINATOR_LOAD_IN_PROGRESS would use up
		// sarama's retries.
		return shortHold, wire.MemberIDRequired
	}
	// Older versions lack that error, and KafkaJS, which sends no software name, accepts it only once.
	return longHold, wire.UnknownMemberID
}

// reject responds to a candidate's join.
func (c *candidate) reject(code wire.Code) {
	c.join.respond(groups.Refuse(c.join.body, int16(code)))
	c.join, c.since = nil, time.Now()
}

// isScripted reports whether the candidate has no connection, and so can wait without limit.
func (c *candidate) isScripted() bool {
	_, connected := c.client.(*connClient)
	return !connected
}

// isGone reports whether a candidate's client has closed its connection or has stopped retrying.
func (c *candidate) isGone(now time.Time) bool {
	client, connected := c.client.(*connClient)
	if !connected {
		return false
	}
	return !client.conn.IsOpen() && !c.backsOff || c.join == nil && now.Sub(c.since) >= retryLimit
}

// isBlocked reports whether the test has paused a candidate, or holds its next join.
func (c *candidate) isBlocked() bool {
	if client, connected := c.client.(*connClient); connected && c.backsOff {
		return client.paused() || client.crashed()
	}
	return !c.client.Alive()
}

// retryJoins responds to the joins that have waited long enough, and returns when it must run next.
// Those in held may wait for another client's backoff.
func (g *gate) retryJoins(now time.Time, held []*candidate) (next time.Time) {
	for _, c := range g.candidates {
		if c.isScripted() {
			continue
		}
		if c.join != nil {
			hold, code := retryAfter(c.join)
			if slices.Contains(held, c) {
				hold += retryLimit
			}
			if at := c.since.Add(hold); now.Before(at) {
				next = earlier(next, at)
				continue
			}
			c.backsOff = c.hasLongHold()
			c.reject(code)
		}
		next = earlier(next, c.since.Add(retryLimit))
	}
	return next
}

// earlier returns the earlier of two times, of which the zero time is the latest.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// joining returns the candidates that have a join waiting.
func (g *gate) joining() []*candidate {
	return slices.DeleteFunc(slices.Concat(g.entering, g.candidates), func(c *candidate) bool { return c.join == nil })
}

// takeCandidates forgets all candidates, and returns those that have a join waiting.
func (g *gate) takeCandidates() []*candidate {
	joining := g.joining()
	g.entering, g.candidates = nil, nil
	g.wakeAt(time.Time{}, nil)
	return joining
}

// open ends the waiting at a gate. A client is told to retry and is not let in, because it may be
// closing, and would then have to finish a rebalance first.
func (co *Groups) open(g *gate) {
	sh, entering := co.shardNow(g.group), g.entering
	for _, c := range g.takeCandidates() {
		switch {
		case c.client.Alive() && (c.isScripted() || slices.Contains(entering, c)):
			co.dispatch(sh, c.join)
		case c.isScripted(): // it may have left, and must not start over
			c.reject(wire.NotCoordinator)
		default:
			_, code := retryAfter(c.join)
			c.reject(code)
		}
	}
}

// gatesOf returns the gates of a shard's groups.
func (co *Groups) gatesOf(sh *shard) (all []*gate) {
	for _, group := range co.LockstepGroups() {
		if at := co.shardNow(group); at == sh || at == nil { // nil if __consumer_offsets was deleted
			all = append(all, co.gates[group])
		}
	}
	return all
}
