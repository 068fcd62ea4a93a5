//go:build long || e2e

// Package cli tests the built fakekafka command with a real client.
package cli

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

const waitLimit = time.Minute

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "child" {
		os.Exit(child())
	}
	if len(os.Args) > 1 && os.Args[1] == "worker" {
		os.Exit(worker(os.Args[2:]))
	}
	if len(os.Args) > 2 && os.Args[1] == "collector" {
		os.Exit(collector(os.Args[2] == "flushes"))
	}
	m.Run()
}

// process is a running fakekafka. As an io.Writer it collects standard error.
type process struct {
	t      *testing.T
	cmd    *exec.Cmd
	addr   string
	stdin  io.Writer
	stdout *bufio.Reader

	mu      sync.Mutex
	stderr  strings.Builder
	written chan struct{}
}

func limited(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	t.Cleanup(cancel)
	return ctx
}

func command(t *testing.T, env []string, args ...string) *exec.Cmd {
	path := binary.Path(t) // before the time limit starts
	cmd := exec.CommandContext(limited(t), path, args...)
	cmd.Env = append(slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "KAFKA_") }), env...)
	cmd.WaitDelay = waitLimit
	return cmd
}

// start runs a broker on a free port.
func start(t *testing.T, args ...string) *process {
	t.Helper()
	return launch(t, command(t, nil, append(args, "-http", "off", "-port", "0")...))
}

func launch(t *testing.T, cmd *exec.Cmd) *process {
	t.Helper()
	p := &process{t: t, cmd: cmd, written: make(chan struct{}, 1)}
	if cmd.Stderr == nil {
		cmd.Stderr = p
	}
	stdin, err := cmd.StdinPipe()
	require.NoError(t, err)
	stdout, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { stdin.Close(); p.kill(); t.Logf("standard error:\n%.5000s", p.log()) })
	p.stdin, p.stdout = stdin, bufio.NewReader(stdout)
	_, err = fmt.Fscanf(p.stdout, "fakekafka ready on %s\n", &p.addr)
	require.NoError(t, err)
	return p
}

// fails runs the command to its end and checks its exit code and message.
func fails(t *testing.T, code int, message string, args ...string) {
	t.Helper()
	cmd := command(t, nil, append([]string{"-http", "off", "-port", "0"}, args...)...)
	out, _ := cmd.CombinedOutput()
	require.Contains(t, string(out), message)
	require.Equal(t, code, cmd.ProcessState.ExitCode(), "%s", out)
}

func (p *process) kill() { _, _ = p.cmd.Process.Kill(), p.wait() }

func (p *process) wait() (code int) {
	_ = p.cmd.Wait()
	return p.cmd.ProcessState.ExitCode()
}

func (p *process) Write(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	select {
	case p.written <- struct{}{}:
	default:
	}
	return p.stderr.Write(b)
}

func (p *process) log() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.stderr.String()
}

// await returns the first log line that contains all parts.
func (p *process) await(parts ...string) string {
	p.t.Helper()
	for timeout := time.After(waitLimit); ; {
		for line := range strings.Lines(p.log()) {
			if strings.HasSuffix(line, "\n") && !slices.ContainsFunc(parts, func(s string) bool { return !strings.Contains(line, s) }) {
				return line
			}
		}
		select {
		case <-p.written:
		case <-timeout:
			p.t.Fatalf("no log line contains %q", parts)
		}
	}
}

func (p *process) client(opts ...kgo.Opt) *kgo.Client {
	p.t.Helper()
	ctx := limited(p.t) // ends with the test, so that Close does not wait for a killed broker
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(p.addr), kgo.WithContext(ctx)}, opts...)...)
	require.NoError(p.t, err)
	p.t.Cleanup(cl.Close)
	return cl
}

func (p *process) admin(opts ...kgo.Opt) *kadm.Client { return kadm.NewClient(p.client(opts...)) }

func (p *process) metadata(opts ...kgo.Opt) kadm.Metadata {
	p.t.Helper()
	m, err := p.admin(opts...).Metadata(p.t.Context())
	require.NoError(p.t, err)
	return m
}

func produce(t *testing.T, cl *kgo.Client, topic, value string) error {
	return cl.ProduceSync(limited(t), &kgo.Record{Topic: topic, Value: []byte(value)}).FirstErr()
}

// consumeUntil returns the values up to and including last.
func consumeUntil(t *testing.T, cl *kgo.Client, last string) (values []string) {
	t.Helper()
	for ctx := limited(t); !slices.Contains(values, last); {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) { values = append(values, string(r.Value)) })
		require.NoError(t, ctx.Err(), "received %q", values)
	}
	return values
}

func writeFile(t *testing.T, name, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}
