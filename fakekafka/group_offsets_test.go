package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func TestSetCommitted(t *testing.T) {
	t.Parallel()
	for _, protocol := range []fk.Protocol{fk.Classic, fk.Consumer} {
		k, err := fk.New(fk.Topic("o", 2))
		require.NoError(t, err)
		defer k.Close()
		g := k.Group("g")
		require.NoError(t, g.SetCommitted("o", map[int32]int64{0: 3, 1: 5}))
		require.ErrorContains(t, g.SetCommitted("o", map[int32]int64{0: 1, 2: 1}), "has no partition 2")
		require.ErrorContains(t, g.SetCommitted("o", map[int32]int64{0: 1, 1: -1}), "negative")

		member := k.Join("g", fk.Member{Topics: []string{"o"}, Protocol: protocol})
		g.AwaitStable(t, 1)
		require.ErrorContains(t, g.SetCommitted("o", map[int32]int64{0: 1}), "the group has members")
		member.Leave()
		require.NoError(t, g.SetCommitted("o", map[int32]int64{1: 0}))

		require.NoError(t, g.ReloadCoordinator())
		g.RequireCommitted(t, "o", 0, 3)
		g.RequireCommitted(t, "o", 1, 0)
		require.Empty(t, g.UnsafeCommits())
	}
}
