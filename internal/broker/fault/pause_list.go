package fault

import (
	"strings"

	"github.com/fakekafka/fakekafka/internal/sorted"
)

// PausedClients returns the IDs of the paused clients, sorted. Isolated clients are not included,
// nor are those outside the scope with this prefix.
func (in *Injector) PausedClients(scope string) (clients []string) {
	in.pauses.mu.Lock()
	defer in.pauses.mu.Unlock()
	for _, p := range in.pauses.list {
		if !p.isolation && strings.HasPrefix(p.client, scope) {
			clients = append(clients, p.shown)
		}
	}
	sorted.Sort(clients)
	return clients
}
