package supervisor

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestErrorOfAChildKeepsItsReason(t *testing.T) {
	stack := strings.Repeat("main.deep()\n\tmain.go:7\n", 500)
	for reason, writes := range map[string][]string{
		"no database":                                {"starting\nno data", "base\n"},
		"panic: nil map":                             {"starting\npan", "ic: nil map\n\n" + stack},
		"fatal error: stack overflow":                {strings.Repeat("x", 5000), "\nfatal error: stack overflow\r\n", stack},
		`Exception in thread "main" java.lang.Error`: {"Exception in thread \"main\" java.lang.Error\n\tat Main.main\n"},
		"the end": {"recovered from a panic: nil map\n", stack, "the end"},
	} {
		var output tail
		for _, text := range writes {
			fmt.Fprint(&output, text)
		}
		err := output.explain(os.ErrClosed)
		require.ErrorIs(t, err, os.ErrClosed)
		require.Equal(t, 1, strings.Count(err.Error(), reason), reason)
		require.Less(t, len(err.Error()), 2*maxTail)
		require.Regexp(t, "^.*: "+reason+"$", Summary(err))
	}
}
