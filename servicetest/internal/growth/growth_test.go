package growth

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyLastingGrowthBetweenEqualStatesIsARise(t *testing.T) {
	for name, c := range map[string]struct {
		counts []int
		change func(i int, s *Sample)
		want   []Rise
	}{
		"constant":              {counts: []int{3, 3, 3}},
		"a peak":                {counts: []int{3, 9, 3}},
		"a leak":                {counts: []int{3, 4, 4, 5}, want: []Rise{{2, 3}, {0, 1}}},
		"more partitions":       {counts: []int{3, 4}, change: func(i int, s *Sample) { s.State.Partitions = i }},
		"a peer comes and goes": {[]int{4, 2, 5}, func(i int, s *Sample) { s.State.HasPeer = i == 1 }, []Rise{{0, 2}}},
		"a restart":             {[]int{3, 4, 1}, func(i int, s *Sample) { s.State.Incarnation = i / 2 }, []Rise{{0, 1}}},
		"an outage":             {[]int{3, 4, 1}, func(i int, s *Sample) { s.Outages = i / 2 }, []Rise{{0, 1}}},
	} {
		samples := make([]Sample, len(c.counts))
		for i, n := range c.counts {
			samples[i].Counts = map[Resource]int{Connections: n}
			if c.change != nil {
				c.change(i, &samples[i])
			}
		}
		var got []Rise
		for _, s := range Suspects(samples) {
			got = append(got, s.Rises...)
		}
		require.Equal(t, c.want, got, name)
	}
}
