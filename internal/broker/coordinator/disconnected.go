package coordinator

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// This file tells a member whose process was killed from one that may reconnect. Diagnoses, the
// chart and FastRestart use the result. All functions run on the loop.

// reconnectGrace is the wall-clock time that a client gets to replace a connection that it has
// closed. kafka-go does that in every rebalance.
const reconnectGrace = time.Second

// Disconnection says why a member has no connection to its coordinator.
type Disconnection uint8

// The values of Disconnection.
const (
	ClosedAll       Disconnection = iota // its client has closed all of its connections
	OtherConnection                      // its client still has another connection
	CutOff                               // by a fault, a pause, or a broker that has stopped
)

// Disconnected is a member without a connection to its coordinator.
type Disconnected struct {
	groups.MemberState
	Why   Disconnection
	Since time.Time // wall-clock time
	// Noticed is when a running client would have noticed the disconnect. It is set for ClosedAll.
	Noticed time.Time
}

// graceLeft returns how much longer the member's client may take to reconnect.
func (d Disconnected) graceLeft() time.Duration { return reconnectGrace - time.Since(d.Noticed) }

// IsGone reports whether the member's process has probably ended.
func (d Disconnected) IsGone() bool { return d.Why == ClosedAll && d.graceLeft() <= 0 }

// Awaited returns the disconnected members that another client waits for. That client has asked to
// join since the disconnect, or is a member in a rebalance.
func (co *Groups) Awaited(s groups.State) []Disconnected {
	newcomer := co.clients.Group(s.ID).LastNewcomer()
	all := co.disconnected(s, newcomer.ClientID)
	if len(all) == 0 || (!groupstate.Settled(s) && co.anyHeartbeats(s)) {
		return all
	}
	return slices.DeleteFunc(all, func(d Disconnected) bool { return !newcomer.At.After(d.Since) })
}

func (co *Groups) anyHeartbeats(s groups.State) bool {
	return slices.ContainsFunc(s.Members, func(m groups.MemberState) bool { return co.Status(s.ID, m.ID).Heartbeats() })
}

// disconnected returns a group's disconnected members, except those of supervised processes that
// have ended. newcomer is the ID of the client that has asked to join last.
func (co *Groups) disconnected(s groups.State, newcomer string) (all []Disconnected) {
	sh, clients := co.shardNow(s.ID), co.clients.Group(s.ID)
	usersOfID := map[string]int{newcomer: 1}
	for _, m := range s.Members {
		usersOfID[m.ClientID]++
	}
	for _, m := range s.Members {
		client := clients.Client(m.ID)
		// A negative epoch marks a static member that has left and plans to return.
		if isOnlyInLog := client == nil && m.Epoch >= 0; isOnlyInLog {
			all = append(all, Disconnected{MemberState: m, Why: CutOff, Since: sh.loadedAt})
		}
		c := connected(client)
		if c == nil || c.conn.IsOpen() || c.Link().Crashed {
			continue
		}
		last := lastToClose(clients.Connections(m.ID))
		if last.IsOpen() {
			continue
		}
		d := Disconnected{MemberState: m, Why: ClosedAll, Since: last.ClosedAt()}
		hasOwnID := usersOfID[c.ID] == 1 && !clientprofile.IsDefaultClientID(c.ID)
		deliveries, _ := co.ledger.Group(s.ID)
		switch {
		case co.isCutOff(sh, c), last.WasCutOff():
			d.Why = CutOff
		case deliveries.HasFetchConnection(m.ID), hasOwnID && co.Journal.Clients.IsConnected(c.conn.ClientKey()):
			d.Why = OtherConnection
		default:
			d.Noticed = co.noticedAt(s, d)
		}
		all = append(all, d)
	}
	return all
}

// lastToClose returns an open connection of a member, or else the one that has closed last.
func lastToClose(clients []*members.Client) (last *transport.Conn) {
	for _, client := range clients {
		conn := connected(client).conn
		if conn.IsOpen() {
			return conn
		}
		if last == nil || conn.ClosedAt().After(last.ClosedAt()) {
			last = conn
		}
	}
	return last
}

// noticedAt returns when a running client would use a new connection at the latest, apart from the
// time that it takes to open one. A client that was fetching or joining does so at once. Any other,
// such as one whose partitions are paused, may do nothing until its next heartbeat.
func (co *Groups) noticedAt(s groups.State, d Disconnected) time.Time {
	deliveries, _ := co.ledger.Group(s.ID)
	// The ledger has no fetches of a share group, whose members own no partition that they could lose.
	isBusy := d.ParkedIn != "" || s.Protocol == groupstate.Share || deliveries.FetchedUntilClose(d.ID, d.Since.Add(-reconnectGrace))
	if due := co.clients.Group(s.ID).NextHeartbeat(d.ID); !isBusy && due.After(d.Since) {
		return due
	}
	return d.Since
}

// isCutOff reports whether the cluster may have caused a client's disconnect, or may keep it from
// reconnecting.
func (co *Groups) isCutOff(sh *shard, c *connClient) bool {
	coordinatorChanged := c.lastTicket <= sh.loadedAfter
	return c.conn.WasCutOff() || c.Link().Paused || coordinatorChanged || co.hadFaultSinceRequest(c)
}

// hadFaultSinceRequest reports whether a rule or a pause has acted on a client since it last reached a shard.
func (co *Groups) hadFaultSinceRequest(c *connClient) bool {
	return !co.pauser.LastFault(c.conn.Scope(), c.ID).Before(c.lastRequest)
}
