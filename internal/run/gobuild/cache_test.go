package gobuild

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestBuildIgnoresACacheProgramAndKeepsOtherSettings(t *testing.T) {
	if _, err := exec.LookPath("go"); err != nil {
		t.Skip("needs a Go toolchain for this system")
	}
	require.NoError(t, DisableTestCache())
	dir, temporary := t.TempDir(), t.TempDir()
	cache, err := Go(dir, "env", "-json=false", "GOCACHE")
	require.NoError(t, err)
	flags, err := Go(dir, "env", "-json=false", "GOFLAGS")
	require.NoError(t, err)
	const program = "GOCACHEPROG=fakekafka-no-such-program"
	settings := "GOFLAGS=" + flags + " -ldflags=-X=main.text=kept\n" + program
	require.NoError(t, os.CopyFS(dir, fstest.MapFS{
		"go.mod":  {Data: []byte("module example.com/billing\ngo 1.27.0\n")},
		"main.go": {Data: []byte("package main; var text string; func main() { print(text) }")},
		"env":     {Data: []byte(settings)},
	}))
	original := startEnv
	defer func() { startEnv = original }()
	startEnv = slices.Concat(original, []string{"GOENV=" + filepath.Join(dir, "env"), "GOFLAGS=", "GOCACHE=" + cache, program})
	t.Setenv("TMPDIR", temporary)
	t.Setenv("TMP", temporary)

	executable, err := Build(dir)
	require.NoError(t, err)
	printed, err := exec.Command(executable.Path).CombinedOutput()
	require.NoError(t, err)
	require.Equal(t, "kept", string(printed))
	after, err := os.ReadFile(filepath.Join(dir, "env"))
	require.NoError(t, err)
	require.Equal(t, settings, string(after))
	left, err := os.ReadDir(temporary)
	require.NoError(t, err)
	require.Empty(t, left)
}
