//go:build long && cgo

package clienttests

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// librdkafka uses no fetch sessions, so evictions do not affect it and all its fetches are full.
func TestEvictionsConfluent(t *testing.T) {
	t.Parallel()
	stats := evictions(t, confluent{}, "rdkafka")
	require.Positive(t, stats.Full)
}
