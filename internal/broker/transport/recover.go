package transport

import (
	"runtime/debug"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// Guard calls a handler. One that fails unexpectedly answers the API's error response with UNKNOWN_SERVER_ERROR, as a real broker
// does, and the connection goes on; the stack goes to the log and fails a test.
func (r *Request) Guard(rn *eventloop.Runner, fn Handler) (a protocol.Response, err error) {
	defer func() {
		if p := recover(); p != nil {
			rn.Bug("%s v%d from %q: %v\n%s", r.Key, r.Version, r.ClientID, p, debug.Stack())
			a, err = protocol.ErrorResponse(r.Body, wire.UnknownServerError), nil
		}
	}()
	a, err = fn(r)
	if resp, ok := a.(kmsg.Response); ok && err == nil && r.Key != wire.Produce && len(r.Frame) > quotable && wire.CheckEncodable(resp) != nil {
		a = protocol.ErrorResponse(r.Body, wire.UnknownServerError)
	}
	return a, err
}

// quotable is the size of requests whose errors may quote more than a response can hold, which fails the request in Kafka, after it was handled. Those of a Produce,
// which are large every time, quote no text of its own.
const quotable = 8 << 10
