package transport

import (
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Session is the state that the requests of one connection share. Unless noted, only the request
// in progress may use it.
type Session struct {
	ID                    uint64 // 0 for a scripted member
	Host                  string // in Kafka's notation, "/127.0.0.1"
	localAddr, RemoteAddr net.Addr
	Owner                 *Owner // nil unless the client is a supervised process; never changes

	clientprofile.Profile

	// These fields are safe for concurrent use.
	Requests *journal.RequestLog
	Blocked  *BlockedRequest
	Active   atomic.Int64 // wall-clock time of the last byte read or written, in Unix nanoseconds
	severed  atomic.Bool
	scope    concurrent.Pointer[string]
	hook     concurrent.Pointer[Hook]

	slots   []any
	onClose []func()
}

// OnClose registers fn to run after the connection has closed.
func (s *Session) OnClose(fn func()) { s.onClose = append(s.onClose, fn) }

// Slot returns the session's value of type T, which is zero on first use. A higher layer keeps its
// per-connection state under an unexported type of its own.
func Slot[T any](s *Session) *T {
	for _, v := range s.slots {
		if p, ok := v.(*T); ok {
			return p
		}
	}
	p := new(T)
	s.slots = append(s.slots, p)
	return p
}

// BlockedRequest identifies the request that a hold or pause is blocking. Its value is the API key
// plus 1, or 0 for none.
type BlockedRequest struct {
	atomic.Int32
	ended        concurrent.Pointer[time.Time]
	transactions concurrent.Pointer[[]string]
}

// Begin records that a request is blocked, with the transactional IDs that it names.
func (s *BlockedRequest) Begin(key wire.Key, transactionalIDs []string) {
	concurrent.Store(&s.transactions, &transactionalIDs)
	s.Store(int32(key) + 1)
}

// HasTransaction reports whether the request that was blocked last names a transactional ID.
func (s *BlockedRequest) HasTransaction(id string) bool {
	ids := concurrent.Load(&s.transactions)
	return ids != nil && slices.Contains(*ids, id)
}

// End records that the request is no longer blocked.
func (s *BlockedRequest) End() {
	now := time.Now()
	concurrent.Store(&s.ended, &now)
	s.Store(0)
}

// Ended returns the wall-clock time of the last End, or the zero time.
func (s *BlockedRequest) Ended() time.Time {
	if at := concurrent.Load(&s.ended); at != nil {
		return *at
	}
	return time.Time{}
}

func (s *BlockedRequest) Heartbeat() bool {
	k := wire.Key(s.Load() - 1)
	return k == wire.Heartbeat || protocol.IsGroupHeartbeat(k)
}
