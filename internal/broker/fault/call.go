package fault

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Call is the view of a request that rules and hooks receive.
type Call struct {
	Key     wire.Key
	Version int16
	Client  string // client.id
	Broker  int32  // node ID
	Request kmsg.Request
	// Response is nil before the request is handled, and for requests that have no response.
	Response kmsg.Response

	ID      uint64 // the same in every copy of the call
	Session *transport.Session
	Peer    transport.Peer
	// Context is canceled when the cluster closes.
	Context context.Context

	names topicNames
}

var callIDs atomic.Uint64

// LatestCallID returns the highest ID that a call has so far.
func LatestCallID() uint64 { return callIDs.Load() }

// Disconnect closes the call's connection. A request that has not been handled takes no effect.
func (c *Call) Disconnect() { transport.Sever(c.Peer, "closed by the test (Disconnect)") }

// snapshot returns a deep copy of the call with its response. Changes to the copy reach neither the
// client nor the logs, which may share memory with a Produce request.
func (c *Call) snapshot(a protocol.Response) *Call {
	out := *c
	// kmsg decodes what it has encoded, so the errors below carry no information. A message that
	// cannot be encoded comes from the test itself, and is shared instead.
	if wire.CheckEncodable(c.Request) == nil {
		out.Request = kmsg.RequestForKey(c.Request.Key())
		out.Request.SetVersion(c.Request.GetVersion())
		_ = out.Request.ReadFrom(c.Request.AppendTo(nil))
	}
	if resp, ok := a.(kmsg.Response); ok {
		out.Response = copyResponse(resp)
	} else {
		out.Response = protocol.MessageOf(a, c.Version) // copies a Fetch response
	}
	return out.named()
}

// copyResponse returns a deep copy of resp, or resp itself if it cannot be encoded.
func copyResponse(resp kmsg.Response) kmsg.Response {
	if wire.CheckEncodable(resp) != nil {
		return resp
	}
	out := kmsg.ResponseForKey(resp.Key())
	out.SetVersion(resp.GetVersion())
	_ = out.ReadFrom(resp.AppendTo(nil))
	return out
}

// named returns a shallow copy of the call in which topics have names as well as IDs.
func (c *Call) named() *Call {
	out := *c
	out.Request, out.Response = withNames(c.names, c.Request), withNames(c.names, c.Response)
	return &out
}

// String describes the request, for messages.
func (c *Call) String() string {
	s := fmt.Sprintf("%s v%d from %q", c.Key, c.Version, c.Client)
	if g := wire.GroupsOf(c.Request); len(g) > 0 {
		named, more := display.First(g)
		s += " for group " + display.Name(strings.Join(named, ", ")) + more
	}
	return s
}

// newCall returns the Call for a request that has not been handled yet.
func newCall(r *transport.Request) *Call {
	return &Call{
		Key: r.Key, Version: r.Version, Client: r.ClientID, Broker: r.NodeID, Request: r.Body,
		ID: callIDs.Add(1), Session: r.Session, Peer: r.Peer,
	}
}

// callOf is newCall for a request that a user's code may see.
func (in *Injector) callOf(r *transport.Request) *Call {
	call := newCall(r)
	call.Context, call.names = in.Runner.Context(), topicNames{in.Meta, in.Meta.Load()}
	return call
}
