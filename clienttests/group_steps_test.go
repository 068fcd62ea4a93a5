package clienttests

import (
	"context"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func reachedNow(h *fakekafka.Hold) bool {
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	return h.Reached(ended) == nil
}

// Each step blocks the client at the point that it is named for. The client's callbacks confirm
// that.
func TestStepsWithClients(t *testing.T) {
	long.Only(t)
	embeddedOnly(t)
	t.Parallel()
	requireSteps(t, append(reportKinds(), reportKind{name: "sarama range", start: saramaWorker}))
}

func TestStepsWithJava(t *testing.T) {
	embeddedOnly(t)
	t.Parallel()
	requireSteps(t, javaReportKinds(startJVM(t)))
}

func requireSteps(t *testing.T, kinds []reportKind) {
	var running sync.WaitGroup // the clients mostly wait for their intervals, so all run at once
	for _, kind := range kinds {
		running.Go(func() { t.Run(kind.name, func(t *testing.T) { requireStepsOf(t, kind) }) })
	}
	running.Wait()
}

func requireStepsOf(t *testing.T, kind reportKind) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2), fakekafka.WaitLimit(limit))
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	g, kip848 := k.Group("g"), strings.Contains(kind.name, "KIP-848")
	steps := []fakekafka.Step{fakekafka.Join, fakekafka.JoinBarrier, fakekafka.Sync}
	if kip848 {
		steps = []fakekafka.Step{fakekafka.Join, fakekafka.Assign}
	}
	var holds []*fakekafka.Hold
	for _, step := range steps {
		holds = append(holds, g.Hold(step))
	}
	ack, leave := g.Hold(fakekafka.RevokeAck), g.Hold(fakekafka.Leave)
	a := runWorker(t, k, kind.start)
	for i, hold := range holds {
		hold.Await(t)
		require.Zero(t, a.has(), hold.Name())
		for _, later := range holds[i+1:] {
			require.False(t, reachedNow(later), later.Name())
		}
		hold.Release()
	}
	require.NoError(t, await(ctx, "both partitions", func() bool { return a.has() == 2 }, a))
	beat := g.Hold(fakekafka.Beat)
	beat.Await(t)
	beat.Release()
	g.AwaitFetching(t)
	require.False(t, reachedNow(ack), "nothing was revoked")

	b, err := kind.start(k.Bootstrap(), "g", "orders")
	require.NoError(t, err)
	if kip848 {
		ack.Await(t)
		// A Java worker reports through a pipe, so its report can arrive after its heartbeat.
		require.NoError(t, await(ctx, "the revocation", func() bool { return a.has() == 1 }, a))
		require.Zero(t, b.has())
		ack.Release()
	}
	require.NoError(t, await(ctx, "one partition each", func() bool { return a.has() == 1 && b.has() == 1 }, a, b))
	require.False(t, reachedNow(leave), "no member has left")

	closed := make(chan error, 1)
	go func() { closed <- b.close() }()
	leave.Await(t)
	require.Len(t, g.State().Members, 2)
	leave.Release()
	require.NoError(t, <-closed)
	g.AwaitStable(t, 1)
}
