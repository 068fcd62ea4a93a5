package textfmt

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestShellReadsOneWord(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs sh")
	}
	for _, text := range []string{"", "a-1.b", "a b", "it's", `"$HOME"`, "`echo y`", "*", "~", "#", "a;b\\", "a\nb", "größe"} {
		out, err := exec.Command("sh", "-c", "printf '<%s>' "+ShellQuote(text)+" "+ShellWord(text)).Output()
		require.NoError(t, err)
		require.Equal(t, "<"+text+"><"+text+">", string(out))
	}
}
