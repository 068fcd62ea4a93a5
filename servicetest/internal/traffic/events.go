package traffic

import (
	"math"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// WatchGroup returns a function that returns a group's events since its previous call, or since this
// one.
func WatchGroup(k *fakekafka.Cluster, group string) (news func() []fakekafka.Event) {
	c := core.Of(k)
	next := c.LastEvents(group, math.MaxInt64, 0).End
	return func() (events []fakekafka.Event) {
		last := c.LastEvents(group, next, math.MaxInt)
		next = last.End
		for _, e := range last.Events {
			events = append(events, e.Event)
		}
		return events
	}
}
