package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLagEvidenceOfACommit(t *testing.T) {
	for name, c := range map[string]struct {
		commit func(*testMember)
		want   LagEvidence
	}{
		"the last record fetched":  {func(m *testMember) { m.commit(5) }, LagEvidence{CommittedAtRecord: true}},
		"past the records fetched": {func(m *testMember) { m.commit(6) }, LagEvidence{CommittedPastRecords: true}},
		"an admin client sets it":  {func(m *testMember) { m.w.commitOutside("admin", 5) }, LagEvidence{}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			m := w.join("g", "m", "c")
			w.dial("c").fetch(0, 6)
			c.commit(m)
			require.Equal(t, c.want, m.LagEvidence(orders0))
		})
	}
}
