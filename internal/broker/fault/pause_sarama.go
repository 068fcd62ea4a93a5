package fault

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
)

// sarama holds a mutex per broker until a request has its response, and its heartbeat, fetch and
// commit loops all take that mutex. A goroutine that waits for a mutex stops the time of a bubble,
// so blocking a heartbeat or a fetch would freeze the test.
//
// In a bubble, a pause therefore discards these two requests and sends an empty response. Nothing
// reaches the coordinator or the logs. sarama passes nothing on to the application and repeats the
// request later, so the application cannot tell this from a blocked request until that times out.

// saramaReadTimeout is the default of Net.ReadTimeout. After it, empty responses would hide the
// timeout from the application, so requests block as those of other clients do.
const saramaReadTimeout = 30 * time.Second

// stalledConn records that a request would be blocking its connection, had it not been discarded.
type stalledConn struct {
	gate  *Gate
	since time.Time
}

// keepSaramaUnlocked returns the empty response to a request of a paused sarama client in a bubble.
// It returns nil if the request is to take the usual path.
func (in *Injector) keepSaramaUnlocked(r *transport.Request) (protocol.Response, error) {
	if in.pauses.count.Load() == 0 || !r.Traits().Has(clientprofile.SharesBrokerLock) || !bubble.Active() {
		return nil, nil
	}
	// The stall also covers the later requests on the connection that the pause itself lets pass.
	stall := transport.Slot[stalledConn](r.Session)
	if stall.gate == nil || concurrent.Closed(stall.gate.open) {
		p := in.pauses.find(r)
		if p == nil || p.isolation { // the point of an isolation is the client's timeout
			return nil, nil
		}
		*stall = stalledConn{p.gate, time.Now()}
	}
	if !repeatedOnTimer(r.Body) || time.Since(stall.since) >= saramaReadTimeout {
		return nil, stall.gate.wait(r, transport.DropRequest)
	}
	r.Session.Blocked.End() // the coordinator must not take the silence for the heartbeat interval
	return r.Body.ResponseKind(), nil
}

// repeatedOnTimer reports whether sarama sleeps after an empty response, and then sends the request
// again. It sleeps after a fetch only with saramatest, whose fetches do not wait at the broker.
func repeatedOnTimer(req kmsg.Request) bool {
	switch req := req.(type) {
	case *kmsg.HeartbeatRequest:
		return true
	case *kmsg.FetchRequest:
		return req.MaxWaitMillis == 0
	}
	return false
}
