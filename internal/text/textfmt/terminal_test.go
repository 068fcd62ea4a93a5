package textfmt

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLogLine(t *testing.T) {
	for raw, want := range map[string]string{
		"plain [1m text é":                               "plain [1m text é",
		"\x1b[1;31mERROR\x1b[0m lost":                    "ERROR lost",
		"\x1b[38:2:1:2:3mtrue\x1b[m\x1b[?25l\x1b[2K":     "true",
		"\x1b]8;;file:///a.py\x1b\\a.py\x1b]8;;\x1b\\:3": "a.py:3",
		"\x1b]0;title\aa\x1b(B\x1b7b":                    "ab",
		"cut \x1b[3":                                     "cut",
		"cut \x1b":                                       "cut",
		"10%\r100%\r":                                    "100%",
		"\tat x\x00\b\u009b\xff":                         "    at x����",
		strings.Repeat("\x1b[32mx\x1b[0m", 300):          strings.Repeat("x", 300),
		"x" + strings.Repeat("é", 1<<20):                 "x" + strings.Repeat("é", 199) + "…",
	} {
		require.Equal(t, want, LogLine(raw))
	}
	require.Equal(t, "a\nb", StripEscapes("a\x1b]unterminated\nb"))
}
