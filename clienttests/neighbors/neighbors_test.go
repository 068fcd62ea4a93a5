//go:build soak

package neighbors

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

const (
	tests  = 500
	outage = 3 * time.Second
)

// A suiteTest has a cluster, and a worker that copies records from the test's own topic to "out".
type suiteTest struct {
	*testing.T
	k      *fk.Cluster
	in     string
	worker *fk.App
}

var events = []struct {
	name  string
	cause func(suiteTest)
}{
	{"restart", func(t suiteTest) { t.worker.Restart() }},
	{"crash", func(t suiteTest) { t.worker.Crash(); t.worker.Restart() }},
	{"outage", func(t suiteTest) { t.k.Broker(1).RestartAfter(outage) }},
	{"producer waits for the broker", func(t suiteTest) {
		t.worker.Stop()
		t.k.Broker(1).Stop()
		t.worker.Restart()
		written := make(chan error, 1)
		go func() { written <- produceWithFranz(t.Context(), t.k.Bootstrap(), "audit", t.in) }()
		time.Sleep(outage)
		require.NoError(t, t.k.Broker(1).Start())
		require.NoError(t, <-written)
		t.k.Topic("audit").RequireRecords(t, fk.InOrder(fk.V(t.in)))
	}},
}

func TestNeighbors(t *testing.T) {
	for i := range tests {
		c, event := clients[i%len(clients)], events[i%len(events)]
		t.Run(fmt.Sprint(c.name, "/", event.name, "/", i), func(t *testing.T) {
			t.Parallel()
			in := fmt.Sprint("in-", os.Getpid(), "-", i)
			k := fk.Start(t, fk.Topic(in, 1+i%5), fk.Topic("out", 1+i%7), fk.Topic("audit", 1), fk.WaitLimit(2*time.Minute))
			worker := k.Go("worker", func(ctx context.Context, p *fk.Process) error {
				return c.consume(ctx, p.Bootstrap(), in, func(value string) error { return c.produce(ctx, p.Bootstrap(), "out", value) })
			})
			require.NoError(t, c.produce(t.Context(), k.Bootstrap(), in, "before "+in))
			k.Group(group).AwaitLag(t, 0)
			require.NoError(t, worker.Err())

			event.cause(suiteTest{t, k, in, worker})
			k.Topic(in).Produce(fk.V("after " + in))
			k.Group(group).AwaitLag(t, 0)
			k.Group(group).AwaitStable(t, 1)
			k.Topic("out").RequireRecords(t, fk.AtLeastOnce(fk.V("before "+in), fk.V("after "+in)))
			k.Topic("audit").RequireNoMore(t)
			for _, topic := range k.Topics() {
				require.Contains(t, []string{in, "out", "audit", "__consumer_offsets"}, topic.Name)
			}
		})
	}
}
