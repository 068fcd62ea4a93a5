package transport

import (
	"runtime/debug"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Guard calls a handler and recovers from its panic. As on Kafka, the client then gets
// UNKNOWN_SERVER_ERROR and the connection stays open. The stack is logged and fails the test.
func (r *Request) Guard(rn *eventloop.Runner, fn Handler) (a protocol.Response, err error) {
	defer func() {
		if p := recover(); p != nil {
			rn.Bug("%s v%d from %q: %v\n%s", r.Key, r.Version, r.ClientID, p, debug.Stack())
			a, err = protocol.ErrorResponse(r.Body, wire.UnknownServerError), nil
		}
	}()
	a, err = fn(r)
	if resp, ok := a.(kmsg.Response); ok && err == nil && r.Key != wire.Produce && len(r.Frame) > maxUncheckedFrame && wire.CheckEncodable(resp) != nil {
		a = protocol.ErrorResponse(r.Body, wire.UnknownServerError)
	}
	return a, err
}

// maxUncheckedFrame is the size of the largest request whose response needs no check that it can be
// encoded. The error messages for a larger request may quote more of it than a string field holds.
// Kafka then fails the request after handling it. Produce is exempt: its requests are usually
// large, and its errors quote no text from them.
const maxUncheckedFrame = 8 << 10
