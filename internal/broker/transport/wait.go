package transport

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
)

// OnDisconnect says what becomes of a waiting request when its client ends the connection.
type OnDisconnect bool

const (
	// KeepRequest: the request has been sent and takes effect all the same, as in Kafka.
	KeepRequest OnDisconnect = true
	// DropRequest: it is dropped. The client's process or network is what hangs; it never got here.
	DropRequest OnDisconnect = false
)

// Sleep waits for d of real time.
func (r *Request) Sleep(d time.Duration) error {
	over := make(chan struct{})
	t := time.AfterFunc(d, func() { close(over) })
	defer t.Stop()
	defer r.Peer.Park()()
	return r.WaitFor(over, KeepRequest)
}

func (r *Request) WaitFor(ready <-chan struct{}, o OnDisconnect) error {
	select {
	case <-ready:
		return nil
	default:
	}
	r.Peer.HoldUntil(ready)
	var ahead chan Frame
	if o == DropRequest {
		ahead = r.Peer.ReadAhead()
	}
	for {
		select {
		case <-ready:
			return nil
		case <-r.Peer.Done():
			return eventloop.ErrClosed
		case f := <-ahead:
			ahead <- f // left for conn.next
			if f.Err != nil {
				return f.Err
			}
			ahead = nil
		}
	}
}
