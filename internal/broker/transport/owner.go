package transport

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// Owner is the supervised process behind the connections of a listener.
type Owner struct {
	Name   string // replaces the client.id of its requests
	Handle any    // represents the process in fault rules
	CutOff atomic.Bool
	// LastEarlierConn is the highest ID of a connection that was accepted before the process started.
	LastEarlierConn uint64
	// Connected is set once a client has connected to this incarnation of the process.
	Connected atomic.Bool
	// ServedAt is the wall-clock time of its first request after a connection's handshake and login, in Unix
	// nanoseconds, or 0.
	ServedAt atomic.Int64
	// Working is set once the process has produced or fetched.
	Working atomic.Bool
	// Produced is set once the process has produced.
	Produced atomic.Bool
	// Left is set once a member of the process has asked to leave its group.
	Left atomic.Bool
	// IdledOut counts the connections that the brokers have closed after connections.max.idle.ms.
	IdledOut atomic.Int64
	// ToldToStop reports whether the test is stopping or restarting the process. It does not block.
	ToldToStop func() bool
	// Crashed reports whether a crash has begun. A child is killed before CutOff is set.
	Crashed func() bool
	// MarkedStopping is set while a test closes the clients of a process that it runs itself.
	MarkedStopping atomic.Bool
	// Cleanup ends when the cleanup of the test begins to stop the process. It may be nil.
	Cleanup context.Context
	// Replaced is set when the next incarnation is about to start.
	Replaced atomic.Bool
	// Restarts counts how often the test has started such a process again at the same addresses.
	Restarts atomic.Uint64
	// Stops counts how often the test has stopped such a process, and no connection was left.
	Stops atomic.Uint64
	// End is set once the history has the end of the incarnation.
	End concurrent.Pointer[OwnerEnd]

	FullName string // Name with the prefix of its scope, if any
}

// IsReplacedSince reports whether the process has started again since Restarts had this value.
func (o *Owner) IsReplacedSince(restarts uint64) bool {
	return o.Replaced.Load() || restarts < o.Restarts.Load()
}

// IsStopping reports whether the test is stopping or restarting the process, by either means.
func (o *Owner) IsStopping() bool { return o.MarkedStopping.Load() || o.ToldToStop() }

// InCleanup reports whether the cleanup of the test is stopping the process. o may be nil.
func (o *Owner) InCleanup() bool { return o != nil && o.Cleanup != nil && o.Cleanup.Err() != nil }

// OwnerEnd describes how an incarnation has ended.
type OwnerEnd struct {
	Event int64 // the sequence number of the event that reports it
	// At, Process and Cause identify that event too. Its number grows when a search reveals hidden events.
	At             time.Time
	Process, Cause string
	Crashed        bool // it was crashed or has failed, instead of exiting normally
}

// Sever closes the session's connection. Unlike Conn.Close, it also keeps the request in progress
// from being handled. It does nothing for a scripted member.
func Sever(p Peer, why string) {
	if c, ok := p.(*Conn); ok {
		c.severed.Store(true)
		c.Close(why)
	}
}

// DropIfSevered returns an error if the request must no longer take effect.
func (r *Request) DropIfSevered() error {
	if r.Session.Severed() {
		return NoResponse("the connection was cut before the request was handled")
	}
	return nil
}

// Severed reports whether the session's requests must no longer take effect.
func (s *Session) Severed() bool { return s.severed.Load() || s.Owner != nil && s.Owner.CutOff.Load() }

// clientName returns the name by which the test knows a client that sent this client.id.
func (s *Session) clientName(sent string) string {
	if s.Owner != nil {
		return s.Owner.Name
	}
	return sent
}
