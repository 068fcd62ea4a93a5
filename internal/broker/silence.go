package broker

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// A Java consumer waits for its heartbeat's answer when it is closed. Mostly it sends a LeaveGroup before that, which has a held heartbeat answered; one that
// closes without leaving sends nothing at all. What can be seen of it is that it fetches no more.

// silentFor is for how long, in real time, a client that may be closing has had no Fetch under way when its held heartbeat is answered.
const silentFor = 500 * time.Millisecond

// silenceOf is a timer for the next look whether the client of a held heartbeat is silent; nil unless it may be closing unheard.
func silenceOf(r *transport.Request, w *waitingRequest) *time.Timer {
	if !w.mayClose {
		return nil
	}
	return time.NewTimer(silentFor)
}

// closesUnheard tells whether the request is the heartbeat of a member that sends nothing when its client is closed. On the loop.
func (w *waitingRequest) closesUnheard() bool {
	req, ok := w.body.(*kmsg.HeartbeatRequest)
	return ok && w.shard.ClosesUnheard(req.Group, req.MemberID, w.client)
}
