package search

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

func TestReplayKeepsItsNameOrSaysWhyNot(t *testing.T) {
	threeLanes := func(t testing.TB, k *fakekafka.Cluster) {
		failed := false
		k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
			for i := range uint32(3) {
				err := core.Step(p, "a", core.Call{Content: i + 1, Lane: uint64(i)}, func() error { return nil })
				failed = failed || err != nil
			}
			return nil
		}).AwaitExit(t)
		require.False(t, failed)
	}
	const drop = "drop-connection:job/External/a"
	for _, c := range []struct{ given, reported, why string }{
		{given: drop + "#3@000003"},
		{given: drop + "#1@000003", why: "selects its call by content"},
		{given: drop + "#2"},
		{given: drop + "#3," + drop + "#1"},
		{given: drop + "#1@000002," + drop + "#2@000001", why: "selects its call by content"},
		{drop + "#2@00000f", drop + "#2@000002", "no call had the content of " + drop + "#2@00000f"},
		{drop + "#9," + drop + "#1", drop + "#1", drop + "#9 did not fire"},
	} {
		faults, err := schedule.Parse(c.given)
		require.NoError(t, err)
		r, err := prepare(t, Config{Options: []fakekafka.Option{fakekafka.InMemoryNetwork()}, Test: threeLanes}).replay(faults)
		require.NoError(t, err)
		require.Len(t, r.Failures, 1)
		if c.reported == "" {
			c.reported = c.given
		}
		require.Equal(t, c.reported, r.Failures[0].Schedule.String())
		require.Contains(t, r.Failures[0].Story, c.why)
	}
}
