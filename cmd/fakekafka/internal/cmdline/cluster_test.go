package cmdline

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestParseSize(t *testing.T) {
	t.Parallel()
	for s, want := range map[string]int64{
		"0": 0, "17": 17, "17B": 17, "3KiB": 3 << 10, "3K": 3 << 10, "512MiB": 512 << 20, "512MB": 512 << 20, "2GiB": 2 << 30, "2G": 2 << 30,
		"1g": 1 << 30, "512m": 512 << 20, "1Gi": 1 << 30, "1.5GiB": 3 << 29, "1 MiB": 1 << 20, "8589934592": 8 << 30,
	} {
		n, err := parseSize(s)
		require.NoError(t, err, s)
		require.Equal(t, want, n, s)
	}
	for _, s := range []string{"", "x", "MiB", "-1MiB", "1TiB", "1,5g", "1iB", "9999999999999999999", "9223372036854775807G"} {
		_, err := parseSize(s)
		require.Error(t, err, s)
	}
}
