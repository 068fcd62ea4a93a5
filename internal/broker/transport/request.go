package transport

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/authn"
)

// Request is a decoded request and its origin.
type Request struct {
	Key       wire.Key
	Version   int16
	ClientID  string // client.id, or the name of Session.Owner; "" if null
	NodeID    int32  // the broker that received the request
	Principal string // such as "User:alice"
	Body      kmsg.Request
	Frame     []byte // the record bytes of a Produce point into it

	// SentClientID is the client.id in the header. Kafka's own rules, such as quotas, use it.
	SentClientID string

	Peer    Peer
	Session *Session

	// ResourceError returns the error that an earlier stage has chosen for one resource, or is nil.
	// Only Fetch, Metadata and DescribeTopicPartitions read it. Other requests are split instead.
	ResourceError protocol.ResourceError
	// Access is set by the authorization stage for the handlers that need it.
	Access *Access
	// Throttle is how long the connection is muted after the response, because of a quota.
	Throttle time.Duration
	// ResponseLost means that a fault rule will discard the response.
	ResponseLost bool
	// Wait, if not nil, is notified when a fetch has waited and is about to read its response.
	Wait WaitObserver
}

// A WaitObserver may run a user's code, so its caller holds no lock.
type WaitObserver interface {
	// Woke is called after each wait. It may set ResourceError. If it returns an error, the handler
	// must return that error without reading records.
	Woke() error
	// Ended is called once the request will not wait again. It may set ResponseLost.
	Ended()
}

// Woke notifies r.Wait of the end of a wait that another may follow.
func (r *Request) Woke() error {
	if r.Wait == nil {
		return nil
	}
	return r.Wait.Woke()
}

// EndWait notifies r.Wait of the end of the request's last wait.
func (r *Request) EndWait() error {
	err := r.Woke()
	if err == nil && r.Wait != nil {
		r.Wait.Ended()
	}
	return err
}

// Traits returns the traits of the request's client.
func (r *Request) Traits() clientprofile.Traits { return r.Session.Traits(r.Body) }

// Anonymous is the principal of a client that has not authenticated.
const Anonymous = authn.Anonymous

// Handler returns the response to a request, nil for none (acks=0), or an error that closes the
// connection.
type Handler func(*Request) (protocol.Response, error)

// Stage is one step of the request chain. It may call next or respond by itself.
type Stage func(r *Request, next Handler) (protocol.Response, error)

// Chain returns a handler that passes a request through the stages, in order, and then to h.
func Chain(stages []Stage, h Handler) Handler {
	for _, s := range slices.Backward(stages) {
		next := h
		h = func(r *Request) (protocol.Response, error) { return s(r, next) }
	}
	return h
}

// Routes lists the APIs that a component of type T serves.
type Routes[T any] map[wire.Key]func(T, *Request) (protocol.Response, error)

// OnlyIf returns a route that responds with UNSUPPORTED_VERSION while its feature is disabled.
func OnlyIf[T any](enabled func(T) bool, route func(T, *Request) (protocol.Response, error)) func(T, *Request) (protocol.Response, error) {
	return func(component T, r *Request) (protocol.Response, error) {
		if !enabled(component) {
			return protocol.ErrorResponse(r.Body, wire.UnsupportedVersion), nil
		}
		return route(component, r)
	}
}

// Peer is the sender of a request: a connection or a scripted member. Code that blocks a request
// uses it to notice a disconnect and to report that the request is waiting.
type Peer interface {
	// Done is closed when the broker closes the connection.
	Done() <-chan struct{}
	// ReadAhead delivers the next frame or the end of the connection. The receiver must send the
	// value back into the channel.
	ReadAhead() chan Frame
	// Waits records that the request cannot proceed. Every wait of a request begins with it, so that no
	// control and no stop of a broker waits in vain. The wait ends with Wake, with Continues, or when
	// until is closed. until may be nil.
	Waits(reason Reason, until <-chan struct{})
	// Continues records that the request's goroutine no longer waits.
	Continues()

	// Ordered reports whether the request takes turns with others so that runs are repeatable.
	// If it does not, Park does nothing.
	Ordered() bool
	// Park gives up the turn. The returned function waits for the next one.
	Park() (unpark func())
	// Wake marks a waiting request as freed, and queues an ordered one for its turn. The code that
	// unblocks the request calls it first.
	Wake()
}

// Record adds the request to its session's request log.
func (r *Request) Record() {
	r.Session.Requests.Add(r.Session.Active.Load(), r.NodeID, r.ClientID, r.Session.Scope(), r.Body)
	if c := r.Conn(); c != nil {
		c.noteClient(r)
	}
}

// errNoResponse closes the connection without a response.
type errNoResponse struct{ why string }

func (e errNoResponse) Error() string { return e.why }

// NoResponse returns an error with which a handler closes the connection without a response.
func NoResponse(format string, args ...any) error { return errNoResponse{fmt.Sprintf(format, args...)} }

// FailedTopic returns the error that an earlier stage has chosen for a topic, given by name or ID.
// It returns NONE if the topic is to be served.
func (r *Request) FailedTopic(topic string, id [16]byte) wire.Code {
	if r.ResourceError == nil {
		return wire.None
	}
	return r.ResourceError(&protocol.Resource{OfTopic: true, Topic: topic, ID: id})
}

// FailedPartition is like FailedTopic, for a partition.
func (r *Request) FailedPartition(topic string, id [16]byte, index int32) wire.Code {
	if r.ResourceError == nil {
		return wire.None
	}
	return r.ResourceError(&protocol.Resource{OfTopic: true, Topic: topic, ID: id, OfPartition: true, Partition: index})
}

// ClientInProcess returns the client.id of a supervised process's request. It tells the clients of
// one process apart. It returns "" for other requests, whose ClientID does that.
func (r *Request) ClientInProcess() string {
	if r.Session.Owner == nil {
		return ""
	}
	return r.SentClientID
}

// Swallow prepares for a handler to return no response. Responses keep request order, so if the
// client expects one, the connection discards all later requests. A scripted member cannot time out,
// so it gets an error instead.
func (r *Request) Swallow() error {
	c := r.Conn()
	if c == nil {
		return NoResponse("the request was swallowed by the test")
	}
	c.silent = !wire.NoAcks(r.Body)
	return nil
}
