package fault

import (
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// maxAffected is the number of client IDs whose latest fault is kept.
const maxAffected = 1024

// affected has the wall-clock time of each client ID's latest fault.
type affected struct {
	mu      sync.Mutex
	at      map[string]time.Time
	cleared time.Time // when at was last full; it stands for the IDs that are missing
}

// LastFault returns when a rule or a pause last acted on a client's request, or the zero time. It
// ignores requests for records, because a member reaches its coordinator without them.
func (in *Injector) LastFault(client string) time.Time {
	a := &in.affected
	a.mu.Lock()
	defer a.mu.Unlock()
	if at, ok := a.at[display.Bounded(client)]; ok {
		return at
	}
	return a.cleared
}

func (a *affected) note(r *transport.Request) {
	if r.Key == wire.Produce || r.Key == wire.Fetch || r.Key == wire.ShareFetch {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.at) == maxAffected {
		a.at, a.cleared = nil, time.Now()
	}
	if a.at == nil {
		a.at = map[string]time.Time{}
	}
	a.at[display.Bounded(r.ClientID)] = time.Now()
}
