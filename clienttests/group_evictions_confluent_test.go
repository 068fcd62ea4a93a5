//go:build cgo

package clienttests

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// librdkafka asks for no session, so there is none to lose; its fetches are all full.
func TestEvictionsConfluent(t *testing.T) {
	long.Only(t)
	t.Parallel()
	stats := evictions(t, confluent{}, "rdkafka")
	require.Positive(t, stats.Full)
}
