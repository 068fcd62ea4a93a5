package servicetest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChooseSeeds(t *testing.T) {
	for name, c := range map[string]struct {
		variable string
		option   uint64
		want     churnSeeds
	}{
		"default":              {"", 0, churnSeeds{cluster: 1, rounds: 1}},
		"option":               {"", 7, churnSeeds{cluster: 7, rounds: 7}},
		"variable":             {"42", 0, churnSeeds{cluster: 1, rounds: 42, isFromEnvironment: true}},
		"option before number": {"42", 7, churnSeeds{cluster: 7, rounds: 7}},
		"option before random": {"random", 1, churnSeeds{cluster: 1, rounds: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(seedVariable, c.variable)
			got, err := chooseSeeds(c.option)
			require.NoError(t, err)
			require.Equal(t, c.want, got)
			require.Equal(t, c.want.isFromEnvironment, len(got.replay("TestA/Churn")) > 0)
		})
	}
}

func TestEachRandomSeedDiffers(t *testing.T) {
	t.Setenv(seedVariable, "random")
	seen := map[uint64]bool{}
	for range 20 {
		seeds, err := chooseSeeds(0)
		require.NoError(t, err)
		require.Positive(t, seeds.rounds)
		seen[seeds.rounds] = true
	}
	require.GreaterOrEqual(t, len(seen), 19)
}

func TestBadSeedIsAnError(t *testing.T) {
	for _, text := range []string{"0", "-1", "1.5", " 1", "Random", "18446744073709551616"} {
		t.Setenv(seedVariable, text)
		_, err := chooseSeeds(7)
		require.ErrorContains(t, err, `FAKEKAFKA_CHURN_SEED is "`+text+`"; it must be a positive number or "random"`)
	}
}
