//go:build !faketime

package gobuild_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/binary"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// These tests of fakekafka.Build are not in its package, because go test never caches a package that calls it.

const echoFolder = "testdata/programs/echo"

func needsGo(t *testing.T) {
	binary.UseGo(t)
	t.Parallel()
}

// newModule returns a new folder with these files, and a go.mod unless they have one.
func newModule(t *testing.T, files map[string]string) string {
	tree := fstest.MapFS{"go.mod": {Data: []byte("module example.com/billing\ngo 1.27.0\n")}}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	dir := filepath.Join(t.TempDir(), "my project")
	require.NoError(t, os.CopyFS(dir, tree))
	return dir
}

func outputOf(t *testing.T, cmd *exec.Cmd) string {
	cmd.Stdout, cmd.Stderr = nil, nil
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return string(out)
}

func TestBuildUsesTheProgramsModule(t *testing.T) {
	needsGo(t)
	files := map[string]string{
		"go.mod":             "module example.com/billing\ngo 1.21\nrequire github.com/stretchr/testify v1.0.0\n",
		"vendor/modules.txt": "# github.com/stretchr/testify v1.0.0\n## explicit\ngithub.com/stretchr/testify\n",
		"vendor/github.com/stretchr/testify/v.go": `package testify; const Version = "vendored"`,
		"settings": "from the module's folder",
		"cmd/billing/main.go": `package main; import ("os"; "github.com/stretchr/testify")
			func main() { text, _ := os.ReadFile("settings"); print(testify.Version, ", ", string(text)) }`,
	}
	dir := newModule(t, files)
	var wg sync.WaitGroup
	paths := make([]string, 4)
	for i := range paths {
		wg.Go(func() { paths[i] = fk.Build(t, filepath.Join(dir, "cmd", "billing")).Command().Path })
	}
	wg.Wait()
	assert.Equal(t, []string{paths[0], paths[0], paths[0], paths[0]}, paths)
	cache := strings.TrimSpace(outputOf(t, exec.Command("go", "env", "GOCACHE")))
	assert.True(t, strings.HasPrefix(paths[0], cache), "%s is not in Go's cache", paths[0])
	var left []string
	require.NoError(t, filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		if !entry.IsDir() {
			left = append(left, path)
		}
		return err
	}))
	assert.Len(t, left, len(files))

	// A second build would fail.
	require.NoError(t, os.WriteFile(filepath.Join(dir, "cmd", "billing", "main.go"), []byte("broken"), 0o600))
	program := fk.Build(t, dir+"/cmd/../cmd/billing/")
	assert.Equal(t, "vendored, from the module's folder", outputOf(t, program.Command()))
}

func TestBuildErrors(t *testing.T) {
	needsGo(t)
	dir := newModule(t, map[string]string{
		"broken/main.go": "package main\nfunc main() { missing() }",
		"lib/lib.go":     "package lib",
		"empty/notes":    "",
	})
	for path, want := range map[string]string{
		dir + "/broken":         `main.go:2:15: undefined: missing`,
		dir + "/lib":            "has package lib; only package main is a program",
		dir + "/empty":          "no Go files",
		dir + "/absent":         "absent does not exist; pass the package's folder",
		dir + "/broken/main.go": "is a file; pass the folder of its package",
		"./supervisor":          `did you mean "../supervisor"?`,
		"":                      "the path is empty",
	} {
		for range 2 { // every test that needs the program fails
			text := faketb.FatalMessage(t, func(tb testing.TB) { fk.Build(tb, path) })
			assert.Contains(t, text, fmt.Sprintf("fakekafka: Build(%q): ", path))
			assert.Contains(t, text, want)
		}
	}
}

func TestCommandThatCannotStart(t *testing.T) {
	needsGo(t)
	echo := fk.Build(t, echoFolder)
	for want, command := range map[string]func(*fk.Process) *exec.Cmd{
		"argument 2 of Env does not have the form KEY=value": func(*fk.Process) *exec.Cmd { return echo.Env("A=", "secret").Env("B=1").Command() },
		"call it before Exec":                                func(*fk.Process) *exec.Cmd { return fk.Build(t, echoFolder).Env("A=1").Command() },
	} {
		tb := faketb.New(t)
		require.Error(t, fk.Start(tb, fk.RestartOnError()).Exec("worker", command).Exited(t.Context()))
		failures := tb.End()
		assert.Contains(t, failures, want)
		assert.NotContains(t, failures, "secret")
	}
}

// logOf runs a command as a process, and returns the log of its test.
func logOf(t *testing.T, cmd *exec.Cmd) string {
	tb := faketb.New(t)
	fk.Start(tb, fk.WaitLimit(time.Minute)).Exec("worker", func(*fk.Process) *exec.Cmd { return cmd }).AwaitExit(t)
	require.Empty(t, tb.End())
	return strings.Join(tb.Logs(), "")
}

func TestProgramGetsItsSettingsAndLogsItsOutput(t *testing.T) {
	needsGo(t)
	builder := faketb.New(t)
	base := fk.Build(builder, echoFolder).Env("A=1", "B=2")
	first, second := base.Env("B=3"), base.Env("B=4")
	assert.Equal(t, "worker: 1 3\nworker: two words\nworker: no end\n", logOf(t, first.Command("$A $B\n", "stderr", "two words\r\nno end")))
	assert.Empty(t, builder.Logs())

	require.NoError(t, second.Command("$A $B\n").Run())
	assert.Equal(t, []string{"1 4\n"}, builder.Logs())
	builder.End()
	require.NoError(t, base.Command("late\n").Run())
	assert.Len(t, builder.Logs(), 1)
}

func TestOnlyEnvOverridesTheAddress(t *testing.T) {
	binary.UseGo(t)
	const variable = "KAFKA_BOOTSTRAP_SERVERS"
	t.Setenv(variable, "inherited")
	echo := fk.Build(t, echoFolder)
	assert.Contains(t, logOf(t, echo.Command("$"+variable)), "worker: 127.0.0.1:")
	requireWins := func(value string) {
		assert.Equal(t, "worker: ["+value+"]\n", logOf(t, echo.Env(variable+"="+value).Command("[$"+variable+"]")))
	}
	for _, value := range []string{"chosen", ""} {
		requireWins(value)
	}
	assert.Contains(t, logOf(t, echo.Env(os.Environ()...).Command("$"+variable)), "worker: 127.0.0.1:")
	require.NoError(t, os.Unsetenv(variable))
	requireWins("")
	assert.Contains(t, logOf(t, echo.Env(variable+"_OLD=").Command("$"+variable)), "worker: 127.0.0.1:")
}

func TestBuildIgnoresTheSettingsOfOneTest(t *testing.T) {
	binary.UseGo(t)
	t.Chdir(t.TempDir())
	t.Setenv("GOFLAGS", "-unknown")
	assert.Equal(t, "hello", outputOf(t, fk.Build(t, echoFolder).Command("hello")))
	dir := newModule(t, map[string]string{"main.go": `package main; func main() { print("new") }`})
	assert.Equal(t, "new", outputOf(t, fk.Build(t, dir).Command()))
}

func TestLogOfAProgramIsLimited(t *testing.T) {
	needsGo(t)
	log := logOf(t, fk.Build(t, echoFolder).Command("flood"))
	assert.InDelta(t, 1<<20, len(log), 100<<10)
	assert.True(t, strings.HasSuffix(log, "\nworker: … the log omits the output beyond 1 MiB\n"))
}

// waitError returns the error text of a wait whose condition does not hold.
func waitError(t *testing.T, wait func(context.Context) error) string {
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	err := wait(ctx)
	require.ErrorIs(t, err, context.DeadlineExceeded)
	return err.Error()
}

func TestUnconnectedProgramExplainsItself(t *testing.T) {
	needsGo(t)
	const output = "dial tcp kafka:9092: no such host"
	for _, end := range []string{"wait", "fail", ""} {
		t.Run(end, func(t *testing.T) {
			t.Parallel()
			tb := faketb.New(t)
			k, echo := fk.Start(tb, fk.Topic("orders", 1)), fk.Build(tb, echoFolder)
			app := k.Exec("worker", func(p *fk.Process) *exec.Cmd {
				return echo.Env("BROKER="+p.Bootstrap()).Command(output+"\n", end, "-b="+p.Bootstrap())
			})
			if end == "wait" {
				require.Eventually(t, func() bool { return len(tb.Logs()) > 0 }, time.Minute, time.Millisecond)
			} else {
				_ = app.Exited(t.Context())
			}
			k.Topic("orders").Produce(fk.V("a"))
			texts := []string{
				waitError(t, k.Group("g").Fetching),
				waitError(t, func(ctx context.Context) error { return k.Topic("orders").Has(ctx, fk.InOrder(fk.V("a"), fk.V("b"))) }),
			}
			if end == "fail" {
				texts = append(texts, tb.End())
			} else {
				texts = append(texts, waitError(t, k.Idle))
			}
			for _, text := range texts {
				assert.Contains(t, text, output)
				assert.Contains(t, text, "has not connected to its address "+app.Process().Bootstrap()+
					", which it was given in BROKER, KAFKA_BOOTSTRAP_SERVERS, argument 3")
			}
		})
	}
}
