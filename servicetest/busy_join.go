package servicetest

import (
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
)

// busyJoin lets instance b join while the queues of instance a are full. Between two such rounds, the
// partitions return to a.
func busyJoin(b *testbed) {
	c := newChurner(b)
	b.startWorking("a")
	c.play(plan.BusyStarts(b.choices())...)
}
