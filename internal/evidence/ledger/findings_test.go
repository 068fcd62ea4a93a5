package ledger

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFindingsBeyondTheLimitAreCounted(t *testing.T) {
	for extra, want := range map[int]string{1: "last", 2: "last (and 1 more before it)", 5: "last (and 4 more before it)"} {
		var f findings
		for i := range maxFindings + extra - 1 {
			f.add(Finding{Text: fmt.Sprint(i)})
		}
		f.add(Finding{Text: "last"})
		all := f.list()
		require.Len(t, all, maxFindings+1)
		require.Equal(t, want, all[maxFindings].Text)
	}
}
