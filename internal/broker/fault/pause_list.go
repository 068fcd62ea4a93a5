package fault

import "slices"

// PausedClients returns the IDs of the paused clients, sorted. Isolated clients are not included.
func (in *Injector) PausedClients() (clients []string) {
	in.pauses.mu.Lock()
	defer in.pauses.mu.Unlock()
	for _, p := range in.pauses.list {
		if p.broker == 0 {
			clients = append(clients, p.client)
		}
	}
	slices.Sort(clients)
	return clients
}
