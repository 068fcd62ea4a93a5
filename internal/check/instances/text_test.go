package instances

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOutputKeepsTheLatestError(t *testing.T) {
	require.Equal(t, []string{"printed: cannot decode 7", "printed: tick 3", "printed: tick 4"},
		outputLines("cannot connect\ncannot decode 7\ntick 1\ntick 2\ntick 3\ntick 4\n"))
	require.Equal(t, []string{"printed: tick 1", "printed: failed", "printed: tick 2"}, outputLines("cannot connect\ntick 1\nfailed\ntick 2\n"))
	require.Equal(t, []string{"printed: b", "printed: c", "printed: d"}, outputLines("a\nb\nc\nd\n"))
}
