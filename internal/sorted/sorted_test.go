package sorted

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKeys(t *testing.T) {
	require.Equal(t, []string{"a", "b", "c"}, Keys(map[string]int{"c": 1, "a": 2, "b": 3}))
	require.Nil(t, Keys(map[int]int{}))
}
