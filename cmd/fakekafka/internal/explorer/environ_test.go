package explorer

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChildrenDoNotInheritTheURLOfAnotherBroker(t *testing.T) {
	t.Setenv("FAKEKAFKA_HTTP_URL", "outer")
	t.Setenv("DATABASE_URL", "own")
	env := variables{}.environ()
	require.NotContains(t, env, "FAKEKAFKA_HTTP_URL=outer")
	require.Contains(t, env, "DATABASE_URL=own")
}
