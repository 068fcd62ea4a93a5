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
	at      map[string]map[string]time.Time // by client ID and scope
	size    int                             // the number of times in at
	cleared time.Time                       // when at was last full; it stands for the clients that are missing
}

// LastFault returns when a rule or a pause last acted on a client's request, or the zero time. It
// ignores requests for records, because a member reaches its coordinator without them. It also ignores
// the clients of other scopes that have the same ID.
func (in *Injector) LastFault(scope, client string) time.Time {
	a := &in.affected
	a.mu.Lock()
	defer a.mu.Unlock()
	last := a.cleared
	for other, at := range a.at[display.Bounded(client)] {
		if journal.Visible(scope, other) && at.After(last) {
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
	if a.size == maxAffected {
		a.at, a.size, a.cleared = nil, 0, time.Now()
	}
	if a.at == nil {
		a.at = map[string]map[string]time.Time{}
	}
	id, scope := display.Bounded(r.ClientID), r.Session.Scope()
	if a.at[id] == nil {
		a.at[id] = map[string]time.Time{}
	}
	if a.at[id][scope].IsZero() {
		a.size++
	}
	a.at[id][scope] = time.Now()
}
