package cmdline

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChooseMemoryLimit(t *testing.T) {
	const unset, mib = math.MaxInt64, 1 << 20
	for _, tt := range []struct {
		goLimit, cgroup, machine, limit int64
		source                          string
	}{
		{unset, 0, 1000 * mib, 850 * mib, "the machine's memory of 1000 MiB"},
		{unset, 300 * mib, 1000 * mib, 255 * mib, "the container's memory limit of 300 MiB"},
		{unset, 2000 * mib, 1000 * mib, 850 * mib, "the machine's memory of 1000 MiB"},
		{100 * mib, 300 * mib, 1000 * mib, 100 * mib, "GOMEMLIMIT of 100 MiB"},
		{400 * mib, 300 * mib, 1000 * mib, 255 * mib, "the container's memory limit of 300 MiB"},
		{2000 * mib, 0, 1000 * mib, 2000 * mib, "GOMEMLIMIT of 2000 MiB"},
	} {
		o := chooseMemoryLimit(tt.goLimit, tt.cgroup, tt.machine)
		require.Equal(t, tt.limit, o.Limit, tt.source)
		require.Equal(t, tt.source, o.Source)
	}
	require.EqualValues(t, int64(unset), chooseMemoryLimit(unset, 0, 0).Limit)
}
