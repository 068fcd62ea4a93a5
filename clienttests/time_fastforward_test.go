package clienttests

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// Time is skipped in every phase of a client's heartbeat interval, from before its first heartbeat
// until that interval has been measured.
func TestFastForwardKeepsHealthyClients(t *testing.T) {
	long.Only(t)
	embeddedOnly(t)
	t.Parallel()
	type run struct {
		name string
		k    *fakekafka.Cluster
	}
	var runs []run // one loop drives all clients, because they spend their time waiting
	for _, kind := range append(reportKinds(), reportKind{name: "sarama range", start: saramaWorker}) {
		k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.WaitLimit(limit))
		runWorker(t, k, kind.start)
		runs = append(runs, run{kind.name, k})
	}
	for _, r := range runs {
		r.k.Group("g").AwaitStable(t, 1)
	}
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	slowest := map[string]time.Duration{}
	for deadline, done := time.Now().Add(limit), false; !done; <-tick.C {
		require.True(t, time.Now().Before(deadline), "a client sent too few heartbeats")
		done = true
		for _, r := range runs {
			began := time.Now()
			r.k.FastForward(time.Minute)
			slowest[r.name] = max(slowest[r.name], time.Since(began))
			for _, e := range r.k.Group("g").History() {
				require.NotEqual(t, groups.EventExpired, e.Kind, r.name)
			}
			enough := 3
			if strings.HasPrefix(r.name, "librdkafka") {
				enough = 1 // the broker holds it for 15 s
			}
			done = done && r.k.Requests(fakekafka.Heartbeat).Count()+r.k.Requests(fakekafka.ConsumerGroupHeartbeat).Count() >= enough
		}
	}
	t.Log("slowest FastForward:", slowest)
}
