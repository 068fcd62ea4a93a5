package external_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// idleAwaitsStep needs a process that counts as starting, so that Idle fails and lists all that it
// waits for.
func idleAwaitsStep(t *testing.T, k *fakekafka.Cluster) bool {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	return strings.Contains(k.Idle(ctx).Error(), "has not finished the step")
}

func TestIdleWaitsAfterAnUnacknowledgedWrite(t *testing.T) {
	// An OP_MSG of MongoDB with the flag moreToCome.
	write := "\x32\x00\x00\x00" + "\x01\x00\x00\x00" + "\x00\x00\x00\x00" + "\xdd\x07\x00\x00" + "\x02\x00\x00\x00" + strings.Repeat("\x00", 30)

	h := start(t, fakekafka.WaitLimit(time.Hour))
	client, server := connect(t, h)
	pass(t, client, server, write)
	require.True(t, idleAwaitsStep(t, h.k))
}

func TestIdleDoesNotWaitForACommandWithoutAResponse(t *testing.T) {
	const closeStatement, query = "\x05\x00\x00\x00\x19\x01\x00\x00\x00", "\x05\x00\x00\x00\x03DO 1"
	login := "\x22\x00\x00\x01\x00\x02" + strings.Repeat("\x00", 32)

	h := start(t, fakekafka.WaitLimit(time.Hour))
	awaitsStep := func() bool { return idleAwaitsStep(t, h.k) }
	client, server := connect(t, h)
	pass(t, client, server, login)
	pass(t, server, client, "ok")
	for range 2 {
		pass(t, client, server, closeStatement)
		require.Eventually(t, func() bool { return !awaitsStep() }, 10*time.Second, time.Millisecond)
		pass(t, client, server, query)
		require.True(t, awaitsStep())
		pass(t, client, server, closeStatement)
		require.True(t, awaitsStep(), "the query still has no response")
		pass(t, server, client, "ok")
	}
	require.Equal(t, []string{"db exchange 1", "db exchange 2", "db exchange 3"}, h.steps())
}
