package faketime

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWarningAboutAnUntestedRelease(t *testing.T) {
	for _, tested := range []string{"go1.27.0", "go1.27.12 X:nodwarf5", "go1.27.3-X:jsonv2", "go1.27rc1", "go1.27.1"} {
		require.Empty(t, Warnings(tested, true), tested)
	}
	for _, untested := range []string{"go1.28.0", "go1.270.0", "devel go1.29-abcdef", "go1.29-devel_abcdef", ""} {
		lines := Warnings(untested, true)
		require.Len(t, lines, 1, untested)
		require.Contains(t, lines[0], "not tested with "+untested+",")
	}
}

func TestWarningAboutAMissingPoller(t *testing.T) {
	lines := Warnings("go1.27.0", false)
	require.Len(t, lines, 1)
	require.Contains(t, lines[0], "cannot find the network poller")
}
