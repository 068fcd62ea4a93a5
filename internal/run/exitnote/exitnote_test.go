package exitnote

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const text = `the record "$(echo x)" \n %s`

func TestNote(t *testing.T) {
	if end := os.Getenv("EXITNOTE_END"); end != "" {
		n := Start(os.Stderr)
		n.Set("earlier")
		n.Set(text)
		if end == "exit" {
			os.Exit(1)
		}
		n.Discard()
		return
	}
	for end, isShown := range map[string]bool{"exit": true, "discard": runtime.GOOS == "windows"} {
		cmd := exec.Command(os.Args[0], "-test.run=^TestNote$")
		cmd.Env = append(os.Environ(), "EXITNOTE_END="+end)
		out, err := cmd.CombinedOutput()
		require.Equal(t, end == "exit", err != nil)
		require.Equal(t, isShown, strings.Contains(string(out), text+"\n"), "%s", out)
	}
}
