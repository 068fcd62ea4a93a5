package binary

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// The fixture is a repository with a small command, and a nested module whose test logs
// the command's output.
func TestPathInNestedModule(t *testing.T) {
	long.Only(t)
	UseGo(t)
	root, err := filepath.EvalSymlinks(t.TempDir())
	require.NoError(t, err)
	write := func(name, text string) {
		path := filepath.Join(root, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	}
	checkout, err := filepath.Abs("../../..")
	require.NoError(t, err)
	write("go.mod", "module m\ngo 1.27.0\n")
	write("cmd/fakekafka/main.go", `package main; import "m/lib"; func main() { println(lib.Word) }`)
	write("lib/lib.go", `package lib; const Word = "first"`)
	write("nested/go.mod", "module github.com/fakekafka/fakekafka/nested\ngo 1.27.0\n")
	write("go.work", fmt.Sprintf("go 1.27.0\nuse .\nuse ./nested\nuse %q\n", checkout))
	t.Setenv("GOWORK", filepath.Join(root, "go.work"))
	write("nested/a_test.go", `package a; import ("github.com/fakekafka/fakekafka/internal/testkit/binary"; "os/exec"; "testing")
func Test(t *testing.T) { out, err := exec.Command(binary.Path(t)).CombinedOutput(); t.Log(string(out), err) }`)
	test := func(bin string) string {
		cmd := exec.Command("go", "test", "-v", ".")
		cmd.Dir = filepath.Join(root, "nested")
		cmd.Env = append(cmd.Environ(), "FAKEKAFKA_BIN="+bin)
		out, _ := cmd.CombinedOutput()
		return string(out)
	}

	require.Contains(t, test(""), "first")
	require.Contains(t, test(""), "(cached)")
	first, err := build(filepath.Join(root, "cmd", "fakekafka"))
	require.NoError(t, err)
	write("lib/lib.go", `package lib; const Word = "second"`)
	require.Contains(t, test(""), "second", "the cached result is out of date")

	require.Contains(t, test(first), "first")
	require.Contains(t, test("fakekafka"), "FAKEKAFKA_BIN must be an absolute path")
	require.Contains(t, test(filepath.Join(root, "missing")), "fakekafka binary: ")
	write("lib/lib.go", `package lib`)
	require.Contains(t, test(""), "undefined: lib.Word")
}
