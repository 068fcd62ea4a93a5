package servicetest

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

func TestHeldCall(t *testing.T) {
	p := fakekafka.Start(t).Go("a", func(ctx context.Context, _ *fakekafka.Process) error {
		<-ctx.Done()
		return nil
	}).Process()
	var c calls
	abandoned := core.Call{IsAbandoned: func() bool { return true }}
	hold := c.holdNext("a", 1, time.Millisecond)
	for _, name := range []string{"lookup", schemas.StepPrefix + "GET", "lookup"} {
		require.NoError(t, c.before(p, name, abandoned))
	}
	require.False(t, hold.isHeld())
	require.ErrorIs(t, c.before(p, "insert", abandoned), net.ErrClosed, "its limit releases it")
	require.Equal(t, "insert", hold.name)
	require.NoError(t, c.before(p, "insert", abandoned), "only one call is held")
}
