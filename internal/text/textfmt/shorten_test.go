package textfmt

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

func TestShorten(t *testing.T) {
	short := strings.Repeat("a line of a failure\n", 1000)
	require.Equal(t, short, Shorten(short))
	for _, filler := range []string{"word ", "line\n", "é"} {
		got := Shorten("the cause " + strings.Repeat(filler, 100_000) + " the remedy")
		require.LessOrEqual(t, len(got), maxTextBytes)
		require.True(t, utf8.ValidString(got))
		require.Regexp(t, `(?s)^the cause .*text omitted.* the remedy$`, got)
		require.Equal(t, got, Shorten(got))
	}
}

func TestShortenKeepsAShortLineAmongLongOnes(t *testing.T) {
	members := strings.Repeat(strings.Repeat("topic ", 300)+"\n", 40)
	got := Shorten(members + "the cause\n" + members)
	require.LessOrEqual(t, len(got), maxTextBytes)
	require.Contains(t, got, "\nthe cause\n")
}
