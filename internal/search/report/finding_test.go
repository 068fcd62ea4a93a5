package report

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

func TestReplayCommandQuotesTheTestName(t *testing.T) {
	require.Equal(t, `'^TestA$/^it'\''s_\(x\)$'`, textfmt.ShellQuote(runPattern("TestA/it's_(x)")))
}
