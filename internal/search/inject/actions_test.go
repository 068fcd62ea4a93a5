package inject

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

func TestEachKindHasAnAction(t *testing.T) {
	require.Len(t, actions, len(schedule.Kinds))
	for _, spec := range schedule.Kinds {
		require.Contains(t, actions, spec.Kind)
	}
}
