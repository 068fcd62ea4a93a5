//go:build long

package programs

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A project is a module with a program, and a test module that has the workspace's versions.
type project struct {
	*testing.T
	dir string
}

const (
	goMod = "module example.com/billing\ngo 1.27.0\n"

	// The program fails if any of its inputs is "broken".
	program = `package main
import (_ "embed"; "os"; "strings"; "example.com/billing/price")
//go:embed rates/eur
var rate string
func main() {
	settings, _ := os.ReadFile("settings")
	if strings.Contains(price.Due()+rate+string(settings), "broken") {
		os.Exit(1)
	}
}`

	test = `package kafkatest
import ("os"; "os/exec"; "testing"; "github.com/fakekafka/fakekafka/fakekafka")
func TestProgram(t *testing.T) {
	billing := fakekafka.Build(t, "../cmd/billing")
	fakekafka.Start(t).Exec("worker", func(*fakekafka.Process) *exec.Cmd { return billing.Command() }).AwaitExit(t)
}
func TestEdit(*testing.T) { os.Rename("../edited", "../price/price.go") }`
)

func price(due string) string { return `package price; func Due() string { return "` + due + `" }` }

func newProject(t *testing.T) project {
	t.Parallel()
	p := project{t, t.TempDir()}
	p.write("go.mod", goMod)
	p.write("cmd/billing/main.go", program)
	p.write("cmd/billing/rates/eur", "1")
	p.write("price/price.go", price("12.50"))
	p.write("settings", "")
	p.write("kafkatest/go.mod", "module example.com/billing/kafkatest\ngo 1.27.0\n")
	p.write("kafkatest/program_test.go", test)
	root, err := filepath.Abs("../..")
	require.NoError(t, err)
	modules, err := exec.Command("go", "-C", root, "list", "-m", "-f", "{{.Dir}}").Output()
	require.NoError(t, err)
	p.mustGo(nil, append([]string{"work", "init", "."}, strings.Split(strings.TrimSpace(string(modules)), "\n")...)...)
	return p
}

func (p project) write(name, text string) {
	file := filepath.Join(p.dir, name)
	require.NoError(p, os.MkdirAll(filepath.Dir(file), 0o700))
	require.NoError(p, os.WriteFile(file, []byte(text), 0o600))
}

// tryGo runs the go command in the test module.
func (p project) tryGo(env []string, args ...string) (string, error) {
	cmd := exec.CommandContext(p.Context(), "go", args...)
	cmd.Dir = filepath.Join(p.dir, "kafkatest")
	cmd.Env = append(append(cmd.Environ(), "GOWORK=", "GOCOVERDIR="), env...)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (p project) mustGo(env []string, args ...string) string {
	out, err := p.tryGo(env, args...)
	require.NoError(p, err, out)
	return out
}

func TestChangedProgramIsTestedAgain(t *testing.T) {
	p := newProject(t)
	test := []string{"test", "-vet=off", "-ldflags=-s", "."}
	withoutBuild := append(test[:len(test):len(test)], "-run", "^$")
	p.mustGo(nil, withoutBuild...)
	require.Contains(t, p.mustGo(nil, withoutBuild...), "(cached)", "these flags must allow the cache")

	requireFails := func(want string) {
		t.Helper()
		out, err := p.tryGo(nil, test...)
		require.Error(t, err, out)
		require.Contains(t, out, want)
	}
	for _, c := range []struct{ file, text, original, want string }{
		{"price/price.go", price("broken"), price("12.50"), "exit status 1"},
		{"cmd/billing/rates/eur", "broken", "1", "exit status 1"},
		{"go.mod", strings.Replace(goMod, "billing", "renamed", 1), goMod, "example.com/billing/price"},
		{"settings", "broken", "", "exit status 1"},
	} {
		p.mustGo(nil, test...)
		p.write(c.file, c.text)
		requireFails(c.want)
		p.write(c.file, c.original)
	}
	p.write("edited", price("broken")) // a later test of the same run saves it
	p.mustGo(nil, test...)
	requireFails("exit status 1")
}

func TestCoverageOfAProgram(t *testing.T) {
	p := newProject(t)
	const measured = `example.com/billing/price\s+coverage: 100.0%`
	test := []string{"test", "-vet=off", "-ldflags=-s", "-v"}

	p.mustGo([]string{"GOCOVERDIR=new/folder"}, test...)
	require.Regexp(t, measured, p.mustGo(nil, "tool", "covdata", "percent", "-i", "new/folder"))

	const advice = "go test -cover does not measure a program"
	require.Contains(t, p.mustGo(nil, append(test, "-cover")...), advice)
	both := t.TempDir()
	require.NotContains(t, p.mustGo(nil, append(test, "-cover", "-args", "-test.gocoverdir="+both)...), advice)
	require.Regexp(t, measured, p.mustGo(nil, "tool", "covdata", "percent", "-i", both))
}

func TestProgramGetsTheTagsOfItsTest(t *testing.T) {
	p := newProject(t)
	p.write("cmd/billing/tagged.go", "//go:build musl\n\npackage main\nfunc init() { panic(`tagged`) }")
	p.mustGo([]string{"GOFLAGS=" + os.Getenv("GOFLAGS") + " -json"}, "test", "-vet=off", "-ldflags=-s")
	out, _ := p.tryGo(nil, "test", "-vet=off", "-ldflags=-s", "-tags=long,musl")
	require.Contains(t, out, "panic: tagged")
}
