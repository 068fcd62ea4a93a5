//go:build unix && soak

package connect

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// waitLimit allows for a JVM that starts on a busy machine.
const waitLimit = 5 * time.Minute

// await repeats a check until it returns nil.
func await(t *testing.T, what string, check func() error) {
	t.Helper()
	start := time.Now()
	for err := check(); err != nil; err = check() {
		require.Less(t, time.Since(start), waitLimit, "waiting for %s: %v", what, err)
		time.Sleep(500 * time.Millisecond)
	}
	t.Logf("waited %v for %s", time.Since(start).Round(time.Second), what)
}

// process is a broker or a worker. Its output is an artifact of the test: see go test -artifacts.
type process struct {
	t       *testing.T
	name    string
	cmd     *exec.Cmd
	logFile string
	exited  chan struct{}
}

func launch(t *testing.T, name string, args ...string) *process {
	t.Helper()
	p := &process{t: t, name: name, cmd: exec.Command(args[0], args[1:]...), exited: make(chan struct{})}
	p.logFile = filepath.Join(t.ArtifactDir(), name+".log")
	log, err := os.Create(p.logFile)
	require.NoError(t, err)
	defer log.Close()
	p.cmd.Stdout, p.cmd.Stderr = log, log
	require.NoError(t, p.cmd.Start())
	go func() {
		_ = p.cmd.Wait()
		close(p.exited)
	}()
	t.Cleanup(func() {
		p.stop(syscall.SIGKILL)
		if text := p.log(); t.Failed() {
			t.Logf("end of the log of %s:\n%s", name, text[max(0, len(text)-10_000):])
		}
	})
	return p
}

func (p *process) log() string {
	text, err := os.ReadFile(p.logFile)
	require.NoError(p.t, err)
	return string(text)
}

// awaitLog waits until the log matches a pattern, and returns the text of its group.
func (p *process) awaitLog(pattern string) (group string) {
	p.t.Helper()
	re := regexp.MustCompile(pattern)
	await(p.t, p.name+" to log "+pattern, func() error {
		select {
		case <-p.exited:
			p.t.Fatalf("%s has exited: %v", p.name, p.cmd.ProcessState)
		default:
		}
		match := re.FindStringSubmatch(p.log())
		if match == nil {
			return os.ErrNotExist
		}
		group = match[1]
		return nil
	})
	return group
}

func (p *process) stop(signal syscall.Signal) {
	p.t.Helper()
	_ = p.cmd.Process.Signal(signal) // it may have exited
	select {
	case <-p.exited:
	case <-time.After(waitLimit):
		p.t.Fatalf("%s still runs after the signal %q", p.name, signal)
	}
}
