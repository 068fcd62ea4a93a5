package share

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

func TestOmittedFindingsKeepTheirTopic(t *testing.T) {
	var k keptFindings
	k.add("a", slices.Repeat([]string{"rejected"}, maxKeptFindings+2))
	k.add("b", []string{"rejected"})
	require.Len(t, k.list(nil), maxKeptFindings+2)
	require.Equal(t, []string{"1 more in the deleted topic b"}, k.list(ledger.Topics{"b"}))
	require.Empty(t, k.list(ledger.Topics{"c"}))
}
