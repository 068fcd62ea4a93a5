package coordinator

import (
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// MemberPeer is implemented by every transport.Peer that is not a connection.
type MemberPeer interface{ Client() *members.Client }

// connClient is a client on a connection. Several clients can share a connection, for example
// through a proxy. Each of them gets its own connClient.
type connClient struct {
	members.Client
	conn    *transport.Conn
	pauser  Pauser
	subject string // see transport.Request.Subject

	disconnect *disconnect

	// These fields describe its latest request that reached a shard. They belong to the loop.
	lastTicket  groups.Ticket
	lastRequest time.Time // wall-clock time
	member      string    // its member ID, or ""
}

// senderOf returns the client that sent a group request.
func (co *Groups) senderOf(r *transport.Request) *members.Client {
	if p, ok := r.Peer.(MemberPeer); ok {
		return p.Client()
	}
	last := transport.Slot[*connClient](r.Session)
	if *last == nil || (*last).ID != r.ClientID || (*last).Within != r.ClientInProcess() {
		c := &connClient{conn: r.Peer.(*transport.Conn), pauser: co.pauser, subject: r.Subject(), disconnect: co.disconnectOf(r.Session)}
		c.Client = members.Client{Peer: c, ID: r.ClientID, Within: r.ClientInProcess(), Traits: r.Traits()}
		if owner := c.conn.Owner; owner != nil {
			c.Process = processOf(owner)
		}
		*last = c
	}
	return &(*last).Client
}

// connected returns a client's connClient. It returns nil for a scripted member, and for nil.
func connected(c *members.Client) *connClient {
	if c == nil || c.Scripted {
		return nil
	}
	return c.Peer.(*connClient)
}

// Link implements members.Peer.
func (c *connClient) Link() members.Link {
	conn := c.conn
	return members.Link{
		Open:          conn.IsOpen(),
		Paused:        c.pauser.Paused(conn.FullName(c.ID), c.member, conn.NodeID(), wire.Heartbeat),
		Crashed:       conn.Owner != nil && conn.Owner.CutOff.Load(),
		Held:          conn.Blocked.Load() != 0,
		HeartbeatHeld: conn.Blocked.Heartbeat(),
		BrokerKilled:  conn.BrokerKilled(),
		SentUnserved:  conn.SentUnserved(),
		DroppedAt:     conn.DroppedAt(),
		ReleasedAt:    conn.Blocked.Ended(),
	}
}

// Abandoned implements members.Peer.
func (c *connClient) Abandoned() bool { return c.conn.Abandoned() }

// process implements members.Process.
type process struct {
	owner    *transport.Owner
	restarts uint64 // makes a restart at the same addresses a new process
}

func processOf(owner *transport.Owner) process { return process{owner, owner.Restarts.Load()} }

func (p process) Name() string     { return p.owner.Name }
func (p process) FullName() string { return p.owner.FullName }

func (p process) IsReplaced() bool { return p.owner.IsReplacedSince(p.restarts) }

func (p process) Stop() members.Stop {
	switch {
	case p.owner.MarkedStopping.Load():
		return members.StoppingTogether
	case p.owner.ToldToStop():
		return members.Stopping
	}
	return members.NotStopping
}
