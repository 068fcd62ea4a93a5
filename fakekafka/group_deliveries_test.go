package fakekafka_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func TestRecordsInALostResponseWereNotSent(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("t", 1), fk.ManualClock(startTime))
	g, m := k.Group("g"), k.Join("g", fk.Member{ClientID: "c", Topics: []string{"t"}})
	g.AwaitStable(t, 1)
	k.Topic("t").Produce(fk.V("a"), fk.V("b"))
	k.On(fk.Fetch).Times(1).LoseReply()
	dialRaw(t, k, "c").requireDisconnect(fetchFrom(0, 0, -1, "t", 0))

	c, fromEnd := dialRaw(t, k, "c"), fetchFrom(0, 0, -1, "t", 0)
	fromEnd.Topics[0].Partitions[0].FetchOffset = 2
	c.Do(fromEnd)
	require.Contains(t, failure(t, g.RequireNothingSkipped), "never sent offsets 0-1")

	c.Do(fetchFrom(0, 0, -1, "t", 0))
	require.Zero(t, m.Commit("t", 0, 2))
	g.RequireNothingSkipped(t)
	g.RequireSafeCommits(t)
}

func TestPolledIsEvidenceUntilTheProcessCrashes(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.ManualClock(startTime)).Scope(t, fk.Topic("t", 1))
	g := k.Group("g")
	k.Join("g", fk.Member{ClientID: "c", Topics: []string{"t"}})
	g.AwaitStable(t, 1)
	k.Topic("t").Produce(fk.V("a"), fk.V("b"))
	fromEnd := fetchFrom(0, 0, -1, k.Name("t"), 0)
	fromEnd.Topics[0].Partitions[0].FetchOffset = 2
	dialRaw(t, k, "c").Do(fromEnd)

	app := k.Go("worker", func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil })
	polled := app.Process().ClientConfig("c").Polled
	polled(g.ID(), k.Name("t"), 0, 0)
	app.Crash()
	polled(g.ID(), k.Name("t"), 0, 1)
	require.Contains(t, failure(t, g.RequireNothingSkipped), "never sent offset 1,")

	polled = k.ClientConfig("c").Polled
	polled("", "missing", -1, -1)
	polled(g.ID(), k.Name("t"), 0, 1)
	g.RequireNothingSkipped(t)
}

func TestSetCommittedIsAnOffsetReset(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		offset int64
		want   string
	}{
		"back":               {0, "never sent offsets 0-2"},
		"beyond the log end": {1000, "never sent offsets 1-2"},
	} {
		t.Run(name, func(t *testing.T) {
			k := fk.Start(t, fk.Topic("t", 1), fk.ManualClock(startTime))
			k.Topic("t").Produce(fk.V("a"), fk.V("b"), fk.V("c"))
			g := k.Group("g")
			g.SetCommitted("t", map[int32]int64{0: 1})
			g.SetCommitted("t", map[int32]int64{0: c.offset})
			k.Join("g", fk.Member{ClientID: "c", Topics: []string{"t"}})
			g.AwaitStable(t, 1)
			fromEnd := fetchFrom(0, 0, -1, "t", 0)
			fromEnd.Topics[0].Partitions[0].FetchOffset = 3
			dialRaw(t, k, "c").Do(fromEnd)
			require.Contains(t, failure(t, g.RequireNothingSkipped), c.want)
		})
	}
}
