package fault

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/concurrent"
)

// AddAhead calls add, and moves the rules that it adds before all others. Their hooks then see a
// request before another rule holds or fails it.
func (in *Injector) AddAhead(add func()) {
	earlier := in.rules.all()
	add()
	in.rules.mu.Lock()
	defer in.rules.mu.Unlock()
	var front, rest []*Rule
	for _, r := range in.rules.all() {
		if slices.Contains(earlier, r) {
			rest = append(rest, r)
		} else {
			front = append(front, r)
		}
	}
	next := append(front, rest...)
	concurrent.Store(&in.rules.list, &next)
}
