package report

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

func TestReplayCommandQuotesTheTestName(t *testing.T) {
	require.Equal(t, `'^TestA$/^it'\''s_\(x\)$'`, textfmt.ShellQuote(runPattern("TestA/it's_(x)")))
}

func TestFailureComesBeforeTheCoverageAndNotes(t *testing.T) {
	r := &Report{Failures: []Finding{{Message: "lost"}}, Cut: 1, Stopped: "a limit", Tiers: []Tier{{Name: "core", Planned: 1}}, Notes: []string{"a note"}}
	require.Regexp(t, `^explore: 1 failure .*\n\nFAILURE: .*\n +lost\n\nnot covered: .*\ncoverage:\n.*core.*\nnote: a note$`, r.String())
	require.Regexp(t, `(?s)explore: 1 failure.*lost.*coverage:.*a note`, htmlOf(t, r, "title"))

	r.Failures = nil
	require.Regexp(t, `^explore: 0 failures .*\nnot covered: `, r.String())
}
