package fault

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// PausedClients returns the IDs of the paused clients, sorted. Isolated clients are not included,
// nor are those outside the scope with this prefix.
func (in *Injector) PausedClients(scope string) (clients []string) {
	in.pauses.mu.Lock()
	defer in.pauses.mu.Unlock()
	for _, p := range in.pauses.list {
		if !p.isolation && strings.HasPrefix(p.scopedName(), scope) {
			clients = append(clients, p.shown)
		}
	}
	sorted.Sort(clients)
	return slices.Compact(clients)
}

// IsMemberPaused reports whether a pause blocks a member. shown is its client ID.
func (in *Injector) IsMemberPaused(scope, shown, member string) bool {
	in.pauses.mu.Lock()
	defer in.pauses.mu.Unlock()
	return slices.ContainsFunc(in.pauses.list, func(p *pause) bool {
		return !p.isolation && strings.HasPrefix(p.scopedName(), scope) && p.shown == shown && (p.member == "" || p.member == member)
	})
}
