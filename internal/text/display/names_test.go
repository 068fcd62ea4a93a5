package display

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// What is kept of a long name ends with a whole character.
func TestLongNamesAreCutBetweenCharacters(t *testing.T) {
	t.Parallel()
	name := "x" + strings.Repeat("é", 128)
	require.Equal(t, "x"+strings.Repeat("é", 49)+"… (257 bytes, e112c74fde2e2f07)", Bounded(name))
	require.Equal(t, "0123456…", ShortID("client-0123456é", "client"))
}
