package fault

import (
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// maxAffected is the number of clients whose latest fault is kept.
const maxAffected = 1024

// affected has the wall-clock time of each client's latest fault.
type affected struct {
	mu      sync.Mutex
	at      map[scopedClient]time.Time
	cleared time.Time // when at was last full; it stands for the clients that are missing
}

type scopedClient struct{ scope, id string }

// LastFault returns when a rule or a pause last acted on a client's request, or the zero time. It
// ignores requests for records, because a member reaches its coordinator without them. It also ignores
// the clients of other scopes that have the same ID.
func (in *Injector) LastFault(scope, client string) time.Time {
	a := &in.affected
	a.mu.Lock()
	defer a.mu.Unlock()
	id, last := display.Bounded(client), a.cleared
	for c, at := range a.at {
		if c.id == id && journal.Visible(scope, c.scope) && at.After(last) {
			last = at
		}
	}
	return last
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
		a.at = map[scopedClient]time.Time{}
	}
	a.at[scopedClient{r.Session.Scope(), display.Bounded(r.ClientID)}] = time.Now()
}
