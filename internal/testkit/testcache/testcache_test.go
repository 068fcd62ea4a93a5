package testcache_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

const fixture = `package a
import ("testing"; "github.com/fakekafka/fakekafka/internal/testkit/testcache")
func TestPlain(*testing.T) {}
func TestInput(*testing.T) { testcache.Input("../manual"); testcache.Input("../later") }
func TestToolchains(t *testing.T) { testcache.UseToolchains(t) }
func TestDisable(t *testing.T) { testcache.Disable(t); testcache.Disable(t) }`

func TestWhatIsCached(t *testing.T) {
	long.Only(t)
	binary.UseGo(t)
	root, err := filepath.EvalSymlinks(t.TempDir())
	require.NoError(t, err)
	write := func(name, text string) {
		path := filepath.Join(root, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	}
	checkout, err := filepath.Abs("../../..")
	require.NoError(t, err)
	write("manual/reference/page.md", "first")
	write("nested/go.mod", "module github.com/fakekafka/fakekafka/nested\ngo 1.27.0\n")
	// With -trimpath, an equal binary in another folder would have the results of an earlier run.
	write("nested/a_test.go", fixture+fmt.Sprintf("\nfunc init() { println(%q) }", root))
	write("go.work", fmt.Sprintf("go 1.27.0\nuse ./nested\nuse %q\n", checkout))
	t.Setenv("GOWORK", filepath.Join(root, "go.work"))
	t.Setenv("FAKEKAFKA_TOOLCHAINS", "")
	isCached := func(test string) bool {
		out, err := exec.Command("go", "-C", filepath.Join(root, "nested"), "test", "-vet=off", "-run", test, ".").CombinedOutput()
		require.NoError(t, err, "%s", out)
		return strings.Contains(string(out), "(cached)")
	}

	for test, want := range map[string]bool{"Plain": true, "Input": true, "Disable": false, "Toolchains": false} {
		require.False(t, isCached(test), "the first run of %s", test)
		require.Equal(t, want, isCached(test), "the second run of %s", test)
	}
	for _, changed := range []string{"manual/reference/page.md", "manual/reference/new.md", "later"} {
		write(changed, "second")
		require.False(t, isCached("Input"), "after a change to %s", changed)
	}
	write("other", "")
	require.True(t, isCached("Input"), "after a change to another file")
	for _, versions := range []string{"Java 25", "Java 26"} {
		t.Setenv("FAKEKAFKA_TOOLCHAINS", versions)
		require.False(t, isCached("Toolchains"), "the first run with %s", versions)
		require.True(t, isCached("Toolchains"), "the second run with %s", versions)
	}
}
