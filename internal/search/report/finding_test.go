package report

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/shell"
)

func TestReplayCommandQuotesTheTestName(t *testing.T) {
	faults, err := schedule.Parse("delay:a%2Fb/Fetch/in#1")
	require.NoError(t, err)
	f := Finding{Schedule: faults, Test: "TestA/it's_($x)"}
	require.Equal(t, `FAKEKAFKA_REPLAY='delay:a%2Fb/Fetch/in#1' go test -run '^TestA$/^it'\''s_\(\$x\)$'`, testCommand(shell.POSIX, f.Test, ReplayVariable, f.Schedule.String()))
	for _, sh := range []shell.Shell{shell.PowerShell, shell.Cmd} {
		require.Equal(t, `cmd /c "set FAKEKAFKA_REPLAY=delay:a%2Fb/Fetch/in#1&& go test -run ^^TestA$/^^it\x{27}s_\x{28}\x{24}x\x{29}$"`, testCommand(sh, f.Test, ReplayVariable, f.Schedule.String()))
	}
	require.Regexp(t, "^"+quoteAsNumbers(f.Test)+"$", f.Test)
}

func TestEachFormOfAReplayCommandHasALabel(t *testing.T) {
	f := Finding{Schedule: schedule.Schedule{{}}, Command: []shell.Line{{Shell: "PowerShell", Text: "a"}, {Shell: "cmd", Text: "b"}}}
	require.Regexp(t, `\n  replay \(PowerShell\): a\n  replay \(cmd\): b$`, f.String())
}

func TestFailureComesBeforeTheCoverageAndNotes(t *testing.T) {
	r := &Report{Failures: []Finding{{Message: "lost"}}, Cut: 1, Stopped: "a limit", Tiers: []Tier{{Name: "core", Planned: 1}}, Notes: []string{"a note"}}
	require.Regexp(t, `^explore: 1 failure .*\n\nFAILURE: .*\n +lost\n\nnot covered: .*\ncoverage:\n.*core.*\nnote: a note$`, r.String())
	require.Regexp(t, `(?s)explore: 1 failure.*lost.*coverage:.*a note`, htmlOf(t, r, "title"))

	r.Failures = nil
	require.Regexp(t, `^explore: 0 failures .*\nnot covered: `, r.String())
}
