package broker

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// request is a decoded request and its origin.
type request struct {
	key       wire.Key
	version   int16
	client    string // client.id; "" if null
	nodeID    int32  // the broker that received the request
	principal string // such as "User:alice"; set by the authentication stage
	body      kmsg.Request
	frame     []byte // the record bytes of a Produce point into it

	peer    peer
	session *session

	// fails returns the error that an earlier stage has chosen for one resource, or is nil. Only
	// Fetch, Metadata and DescribeTopicPartitions read it. Other requests are split instead.
	fails protocol.ResourceError
	// wait is how long the connection is muted after the response, because of a quota.
	wait time.Duration
}

// Anonymous is the principal of a client that has not authenticated.
const Anonymous = "User:ANONYMOUS"

// handler returns the response to a request, nil for none (acks=0), or an error that closes the
// connection.
type handler func(*request) (protocol.Response, error)

// stage is one step of the request chain. It may call next or respond by itself.
type stage func(r *request, next handler) (protocol.Response, error)

// chain returns a handler that passes a request through the stages, in order, and then to h.
func chain(stages []stage, h handler) handler {
	for _, s := range slices.Backward(stages) {
		next := h
		h = func(r *request) (protocol.Response, error) { return s(r, next) }
	}
	return h
}

// routes lists the APIs that a component of type T serves.
type routes[T any] map[wire.Key]func(T, *request) (protocol.Response, error)

// peer is the sender of a request: a connection or a scripted member. Code that blocks a request
// uses it to notice a disconnect and to report that the request is waiting.
type peer interface {
	// Done is closed when the broker closes the connection.
	Done() <-chan struct{}
	// ReadAhead delivers the next frame or the end of the connection. The receiver must send the
	// value back into the channel.
	ReadAhead() chan frameOrError
	// LongPoll marks the request as idle until the returned function is called.
	LongPoll() (end func())
	// HoldUntil records that the request cannot proceed until released is closed.
	HoldUntil(released <-chan struct{})

	// Ordered reports whether the request takes turns with others so that runs are repeatable.
	// If it does not, Park and Wake do nothing.
	Ordered() bool
	// Park gives up the turn. The returned function waits for the next one.
	Park() (unpark func())
	// Wake queues a parked request for its turn. The code that unblocks the request calls it.
	Wake()
}

// record adds the request to its session's request log.
func (r *request) record() {
	r.session.requests.Add(r.session.active.Load(), r.nodeID, r.client, r.body)
}
