//go:build long && linux

package virtual

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

// build runs go build or go test -c, and returns the path of the binary.
func build(t *testing.T, cgo string, args ...string) string {
	testcache.Disable(t)
	binary := filepath.Join(t.TempDir(), "program")
	cmd := exec.CommandContext(t.Context(), "go", slices.Insert(args, 1, "-ldflags=-s -w", "-o", binary)...)
	cmd.Env = append(os.Environ(), "CGO_ENABLED="+cgo)
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return binary
}

// run returns the output and the exit code of a command.
func run(t *testing.T, cmd *exec.Cmd) (string, int) {
	cmd.Env = append(cmd.Environ(), "GOMAXPROCS=16")
	out, _ := cmd.CombinedOutput()
	t.Logf("%.4000s", bytes.ReplaceAll(out, []byte{0x16}, nil)) // go test -json would take that byte for its own marker
	require.NotContains(t, string(out), "\x00PB")
	return string(out), cmd.ProcessState.ExitCode()
}

func TestRejectedBuilds(t *testing.T) {
	for _, c := range []struct{ cgo, args, want string }{
		{"1", "-tags=faketime ./testdata/minimal", "set CGO_ENABLED=0"},
		{"1", "-tags=faketime -race ./testdata/minimal", "run once with -race and without the tag"},
		{"0", "-tags=faketime,nonlinux ./testdata/minimal", "needs Linux"},
		{"0", "-tags=faketime ../../cmd/fakekafka", "build it without the tag"},
	} {
		out, code := run(t, exec.CommandContext(t.Context(), build(t, c.cgo, strings.Fields("build "+c.args)...)))
		assert.Regexp(t, `^fakekafka: .*faketime.*`+c.want+`.*\n$`, out)
		assert.Equal(t, 2, code)
	}
}

func TestUntestedReleaseOfGo(t *testing.T) {
	const onlyOldGo = "-X github.com/fakekafka/fakekafka/internal/run/faketime.testedReleases=go1.20"
	binary := build(t, "0", "build", "-tags=faketime,warn", "-ldflags=-s -w "+onlyOldGo, "./testdata/minimal")
	out, code := run(t, exec.CommandContext(t.Context(), binary))
	require.Regexp(t, `^fakekafka: warning: .*faketime.* not tested with go1.*, only with go1\.20;.*\n$`, out)
	require.Zero(t, code)
}

const (
	stalled   = `has not moved for 10s of real time.\n.*signal.Notify, a blocking system call or a busy loop(?s:.*)`
	usersLine = `(?s:.*)subjects_test\.go:\d+`
)

// cases names the functions of tagged/subjects_test.go.
var cases = []struct {
	subject, flags string
	code           int
	want           []string
}{
	{"output", "", 0, []string{`^from init\nfrom fmt\n2009.* from log\n2009.* from slog\n`, `from println\n`, `from descriptor 1\n`, `coverage: 75.0%`}},
	{"output", "-test.v=test2json", 0, []string{"\x16--- PASS: TestSubject"}},
	{"panic", "", 2, []string{`^panic: boom` + usersLine}},
	{"fatal error", "", 2, []string{`^fatal error: sync: unlock of unlocked mutex` + usersLine}},
	{"flags", "", 0, []string{`^processors 1, parallel 16, deadline false\nPASS`}},
	{"flags", "-test.cpu=4,16 -test.parallel=3", 0, []string{`^(processors 1, parallel 3, deadline false\n){2}PASS`}},
	{"flags", "-test.shuffle=on", 0, []string{`^-test.shuffle (1[7-9]|2)`}}, // 2009 would start with 12
	{"flags", "-test.bench=.", 2, []string{`^fakekafka: .*faketime does not work with -bench.*\n$`}},
	{"flags", "-test.fuzz=.", 2, []string{`^fakekafka: .*faketime does not work with -fuzz.*\n$`}},
	{"flags", "-test.cpuprofile=/dev/null", 2, []string{`^fakekafka: .*faketime does not work with -cpuprofile.*\n$`}},

	{"endless wait", "-test.timeout=5s", 2, []string{`panic: test timed out after 5s\n.* -v shows which tests` + usersLine}},
	{"own hold", "-test.timeout=8s", 1, []string{`It may be blocked by its own pauses or holds`}},
	{"endless search", "-test.timeout=8s", 1, []string{`inconclusive: .*the test's deadline`}},
	{"endless service", "-test.timeout=8s", 1, []string{`inconclusive: the time of go test -timeout is over`}},

	{"signal", "", 2, []string{stalled + `has called signal.Notify` + usersLine, `ending the test.*\n$`}},
	{"all signals", "", -1, []string{`ending the test.*\n$`}},
	{"busy loop", "-test.timeout=14s", 2, []string{`A goroutine is running` + usersLine + `\npanic: test timed out after 14s`, `goroutine 1 `,
		`\n\nfakekafka: the virtual clock .*\n.*\n +A goroutine is running:\n( +.*\n)+$`}},
	{"suspended", "", 0, []string{`^PASS`}},

	{"exec", "", 1, []string{`^--- FAIL.*\n +subjects_test.go.*Exec\("a"\).*faketime; use Go, or run this test without the tag\n.*seed.*\nFAIL`}},
	{"build", "", 1, []string{`Build\("\."\): .*faketime; begin the test.s file with "//go:build !faketime"`}},
	{"real cluster", "", 1, []string{`a real cluster .*faketime; remove the tag`}},
	{"lossy service", "-test.v", 1, []string{`replay: CGO_ENABLED=0 \w+=\S+ go test -tags \S*faketime\S* -run`}},
	{"lease", "", 1, []string{`the timers of the server at "127.0.0.2:\d+", .* stay in real time`}},
	{"own connection", "", 1, []string{`its own connection to "127.0.0.1:\d+".*package external`}},
}

func TestPrograms(t *testing.T) {
	binary := build(t, "0", "test", "-c", "-vet=off", "-tags=faketime", "-coverpkg=./testdata/early", "./tagged")
	command := func(t *testing.T, name string, flags ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), binary, append([]string{"-test.run=^TestSubject$", "-test.timeout=3m"}, flags...)...)
		cmd.Env = append(os.Environ(), "VIRTUAL_SUBJECT="+name)
		return cmd
	}
	subject := func(t *testing.T, name string, flags ...string) (string, int) {
		return run(t, command(t, name, flags...))
	}
	var wg sync.WaitGroup // most of them wait, so -parallel would be too low
	defer wg.Wait()
	for _, c := range cases {
		wg.Go(func() {
			t.Run(strings.TrimSpace(c.subject+" "+c.flags), func(t *testing.T) {
				out, code := subject(t, c.subject, strings.Fields(c.flags)...)
				assert.Equal(t, c.code, code)
				assert.NotContains(t, out, "may take about")
				for _, want := range c.want {
					assert.True(t, regexp.MustCompile(want).MatchString(out), "the output does not match %q", want)
				}
			})
		})
	}
	wg.Go(func() { t.Run("slow child", func(t *testing.T) { testSlowChild(t, command(t, "slow child")) }) })
	t.Run("logging to a device takes no time", func(t *testing.T) {
		out, code := subject(t, "log files")
		require.Zero(t, code)
		require.Equal(t, 2*(5000+50_000), strings.Count(out, "handled\n"))
	})
	t.Run("a panic is printed before the exit", func(t *testing.T) {
		for range 20 {
			file, err := os.Create(filepath.Join(t.TempDir(), "output"))
			require.NoError(t, err)
			cmd := exec.CommandContext(t.Context(), binary, "-test.run=^TestSubject$")
			cmd.Env, cmd.Stderr = append(os.Environ(), "VIRTUAL_SUBJECT=panic"), file
			require.Error(t, cmd.Run())
			out, err := os.ReadFile(file.Name())
			require.NoError(t, errors.Join(err, file.Close()))
			require.Contains(t, string(out), "panic: boom")
		}
	})
	t.Run("records keep their age on both clocks", func(t *testing.T) {
		dir := t.TempDir()
		for _, want := range []int{1, 3} {
			_, code := subject(t, "store a record", dir)
			require.Zero(t, code)
			k := fakekafka.Start(t, fakekafka.DataDir(dir))
			k.FastForward(time.Hour)
			require.Len(t, k.Topic("orders").Records(), want)
			k.Topic("orders").Produce(fakekafka.V("real"))
			k.Close()
		}
		k := fakekafka.Start(t, fakekafka.DataDir(dir))
		k.FastForward(8 * 24 * time.Hour)
		require.Empty(t, k.Topic("orders").Records())
	})
}

// testSlowChild lets the subject's child end only after the notice, which takes long on a busy machine.
func testSlowChild(t *testing.T, cmd *exec.Cmd) {
	input, err := cmd.StdinPipe()
	require.NoError(t, err)
	output, err := cmd.StdoutPipe()
	require.NoError(t, err)
	cmd.Env, cmd.Stderr = append(cmd.Env, "GOMAXPROCS=16"), cmd.Stdout
	require.NoError(t, cmd.Start())
	notice := make([]byte, 1)
	_, err = output.Read(notice)
	require.NoError(t, errors.Join(err, input.Close()))
	rest, err := io.ReadAll(output)
	assert.NoError(t, errors.Join(err, cmd.Wait()))
	assert.Regexp(t, stalled+`is in a system call`+usersLine+`\nPASS`, string(notice)+string(rest))
}
