package textfmt

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBytes(t *testing.T) {
	for n, want := range map[int64]string{
		0: "0 bytes", 1: "1 byte", 5000: "5000 bytes", 64 << 10: "64 KiB", 1 << 20: "1 MiB", 3 << 19: "1536 KiB",
		300_000_000: "286 MiB", 2 << 30: "2048 MiB", 25 << 29: "12.5 GiB",
	} {
		require.Equal(t, want, Bytes(n))
	}
}
