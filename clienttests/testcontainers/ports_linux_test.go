package testcontainers_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/porttest"
)

func TestStoppedContainerKeepsItsPorts(t *testing.T) {
	eachModule(t, func(t *testing.T, c broker, _, _ string) {
		published := get(t, c.Inspect).NetworkSettings.Ports
		require.NotEmpty(t, published)
		requireKept := func(want bool) {
			for port, bindings := range published {
				require.Equal(t, want, porttest.Kept(t, "127.0.0.1:"+bindings[0].HostPort), port)
			}
		}
		for range 2 {
			require.NoError(t, c.Stop(t.Context(), nil))
			requireKept(true)
			require.NoError(t, c.Start(t.Context()))
			requireKept(false)
		}
		require.NoError(t, c.Terminate(t.Context()))
		requireKept(false)
	})
}
