package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

const submodule = "third_party/fakekafka"

// writeCheckout writes a checkout with this source of the command. No proxy has the module that it
// requires.
func writeCheckout(t *testing.T, dir, source string) {
	require.NoError(t, os.MkdirAll(filepath.Join(dir, commandPackage), 0o777))
	for name, text := range map[string]string{
		"go.mod":                    "module " + rootModule + "\n\ngo 1.27.0\n\nrequire example.com/missing v1.0.0\n",
		"go.work":                   "go 1.27.0\nuse ./missing\n",
		commandPackage + "/main.go": source,
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666))
	}
}

func TestFindCheckout(t *testing.T) {
	top := t.TempDir()
	dir, checkout := filepath.Join(top, "services", "billing"), filepath.Join(top, "deps", "fake kafka")
	writeCheckout(t, checkout, "")
	found, err := findCheckout(filepath.Join(checkout, "tools", "setup", "main.go"), dir)
	require.NoError(t, err)
	require.Equal(t, checkout, found)

	_, err = findCheckout(filepath.Join(top, "main.go"), dir)
	require.ErrorContains(t, err, "not in a checkout")

	const trimmed = "./main.go"
	_, err = findCheckout(trimmed, dir)
	require.ErrorContains(t, err, "-trimpath=false")

	writeCheckout(t, filepath.Join(top, submodule), "")
	found, err = findCheckout(trimmed, dir)
	require.NoError(t, err)
	require.Equal(t, filepath.Join(top, submodule), found)
}

// tryLaunch builds and runs a command with this source, which must leave no temporary file.
func tryLaunch(t *testing.T, source string, args ...string) (status int, stdout, stderr string) {
	binary.UseGo(t)
	checkout, temporary := filepath.Join(t.TempDir(), "fake kafka"), t.TempDir()
	writeCheckout(t, checkout, source)
	t.Setenv("GOPROXY", "off")
	t.Setenv("GOTMPDIR", temporary)
	var out, errOut strings.Builder
	status = launch(t.Context(), checkout, args, &out, &errOut)
	left, err := os.ReadDir(temporary)
	require.NoError(t, err)
	require.Empty(t, left)
	return status, strings.ReplaceAll(out.String(), checkout, "CHECKOUT"), errOut.String()
}

func TestCommandRunsInTheUsersEnvironment(t *testing.T) {
	const flags = "-mod=vendor -modfile=missing.mod"
	dir := t.TempDir()
	work, settings := filepath.Join(dir, "missing.work"), filepath.Join(dir, "env")
	require.NoError(t, os.WriteFile(settings, []byte("GOFLAGS="+flags+"\n"), 0o666))
	t.Chdir(dir)
	t.Setenv("GOENV", settings)
	t.Setenv("GOFLAGS", flags)
	t.Setenv("GOWORK", work)

	status, stdout, stderr := tryLaunch(t, `package main
import ("fmt"; "os")
func main() {
	dir, _ := os.Getwd()
	fmt.Println(os.Args[1:], dir, os.Getenv("GOFLAGS"), os.Getenv("GOWORK"), os.Getenv("PATH"))
	fmt.Fprint(os.Stderr, "a message")
	os.Exit(3)
}`, "-force")
	require.Equal(t, "a message", stderr)
	require.Equal(t, fmt.Sprintln("[CHECKOUT -force]", dir, flags, work, os.Getenv("PATH")), stdout)
	require.Equal(t, 3, status)
}

func TestFailedBuildIsReported(t *testing.T) {
	status, stdout, stderr := tryLaunch(t, "package main; func main() { nonsense() }")
	require.Equal(t, 1, status)
	require.Empty(t, stdout)
	require.Regexp(t, `(?s)^setup: go build in .*undefined: nonsense`, stderr)
}
