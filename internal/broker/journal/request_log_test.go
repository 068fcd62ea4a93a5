package journal

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// A client that changes its ID with every request uses bounded memory. Every request is still
// counted, across connections.
func TestRequestLogIsBoundedWithManyClientIDs(t *testing.T) {
	t.Parallel()
	var all RequestLog
	const requests, conns = 20_000, 3
	for range conns {
		var l RequestLog
		for i := range requests {
			l.put(logEntry{at: int64(i), who: &requester{client: strconv.Itoa(i), broker: 1}, key: wire.Fetch})
		}
		all.absorb(&l)
	}
	require.LessOrEqual(t, len(all.dropped), maxLogged+1)
	require.Len(t, all.recent, maxLogged)
	n := len(all.recent)
	for _, dropped := range all.dropped {
		n += dropped
	}
	require.Equal(t, conns*requests, n)
	require.Equal(t, strconv.Itoa(requests-1), all.recent[(all.next+maxLogged-1)%maxLogged].who.client, "the newest request is kept")
}
