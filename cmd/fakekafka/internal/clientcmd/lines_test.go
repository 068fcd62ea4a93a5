package clientcmd

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"
)

func TestLineEndings(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"a\rb\r\rc\r":              "1:a 2:b 4:c ",
		"a\r\nb\r\n\r\nc":          "1:a 2:b 4:c ",
		"a\r\r\nb\r\r\n\r\r\nc":    "1:a 2:b 4:c ",
		"\ufeffa\rb\n\rc\r\n":      "1:a 2:b 4:c ",
		"\r\n\ralpha\rbeta\ngamma": "3:alpha 4:beta 5:gamma ",
	} {
		for _, input := range []io.Reader{strings.NewReader(text), iotest.OneByteReader(strings.NewReader(text))} {
			lines, got := newLineReader(input, "", nil), ""
			for r, err := lines.next(); err != io.EOF; r, err = lines.next() {
				require.NoError(t, err)
				got += fmt.Sprintf("%d:%s ", r.Line, r.Value)
			}
			require.Equal(t, want, got, "%q", text)
		}
	}
}

func TestALineIsReturnedAtItsCarriageReturn(t *testing.T) {
	t.Parallel()
	r, err := newLineReader(iotest.TimeoutReader(strings.NewReader("a\r")), "", nil).next() // a second read fails
	require.NoError(t, err)
	require.Equal(t, "a", string(r.Value))
}
