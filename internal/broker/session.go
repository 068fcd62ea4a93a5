package broker

import (
	"net"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
)

// session is the state that the requests of one connection share. Unless noted, only the request
// in progress may use it.
type session struct {
	id                    uint64 // 0 for a scripted member
	host                  string // in Kafka's notation, "/127.0.0.1"
	localAddr, remoteAddr net.Addr

	software, softwareVersion string // from ApiVersions; "" if the client sent none

	// These fields are safe for concurrent use.
	requests *journal.RequestLog
	standing *standing
	active   atomic.Int64 // wall-clock time of the last byte read or written, in Unix nanoseconds

	slots   []any
	onClose []func()
}

// OnClose registers fn to run after the connection has closed.
func (s *session) OnClose(fn func()) { s.onClose = append(s.onClose, fn) }

// slot returns the session's value of type T, which is zero on first use. A higher layer keeps its
// per-connection state under an unexported type of its own.
func slot[T any](s *session) *T {
	for _, v := range s.slots {
		if p, ok := v.(*T); ok {
			return p
		}
	}
	p := new(T)
	s.slots = append(s.slots, p)
	return p
}
