package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// running is the command in this process.
type running struct {
	stdout *bufio.Reader
	stderr *brokertest.LogBuffer
	end    context.CancelFunc
	code   chan int
}

func start(t *testing.T, args ...string) *running {
	t.Helper()
	r, w := io.Pipe()
	ctx, cancel := context.WithCancel(context.Background())
	c := &running{stdout: bufio.NewReader(r), stderr: &brokertest.LogBuffer{}, end: cancel, code: make(chan int, 1)}
	go func() {
		code := run(ctx, args, w, c.stderr)
		w.Close()
		c.code <- code
	}()
	t.Cleanup(func() { cancel(); r.Close() })
	return c
}

// ready reads the ready line and answers the address in it.
func (c *running) ready(t *testing.T) string {
	t.Helper()
	line, err := c.stdout.ReadString('\n')
	require.NoError(t, err, "standard error: %s", c.stderr)
	addr, ok := strings.CutPrefix(strings.TrimSpace(line), "fakekafka ready on ")
	require.True(t, ok, line)
	return addr
}

// finish ends the command as a signal would, reads the rest of what it says and answers the exit code.
func (c *running) finish() (code int, rest string) {
	c.end()
	b, _ := io.ReadAll(c.stdout)
	return <-c.code, string(b)
}

func TestReadyWhenAClientCanConnect(t *testing.T) {
	t.Parallel()
	c := start(t, "-listen", "127.0.0.1:0", "-topic", "orders:6", "-topic", "other:1", "-http", "off")
	addr := c.ready(t)
	nc, err := net.Dial("tcp", addr)
	require.NoError(t, err)
	defer nc.Close()
	next := make([]byte, 20)
	_, err = io.ReadFull(c.stdout, next) // it goes on to say what can be done
	require.NoError(t, err)
	code, rest := c.finish()
	require.Zero(t, code)
	require.Contains(t, string(next)+rest, addr, "the next steps name the address")
	require.Contains(t, rest, "Ctrl-C")
	require.Empty(t, c.stderr.String())
	_, err = nc.Read(next) // the port itself may be another process's by now
	require.Error(t, err)
}

// TestTheHintSpeaksOfATopicThatIsThere: the first one given, where one is.
func TestTheHintSpeaksOfATopicThatIsThere(t *testing.T) {
	t.Parallel()
	for topic, args := range map[string][]string{"receipts": {"-topic", "receipts:2", "-topic", "refunds:1"}, "greetings": nil} {
		c := start(t, append([]string{"-listen", "127.0.0.1:0", "-http", "0"}, args...)...)
		c.ready(t)
		_, rest := c.finish()
		require.Contains(t, rest, "| fakekafka produce "+topic+" -http http://127.0.0.1:")
		require.Contains(t, rest, " fakekafka consume "+topic+" -http http://127.0.0.1:")

		c = start(t, append([]string{"-listen", "127.0.0.1:0", "-http", "off"}, args...)...)
		addr := c.ready(t)
		code, rest := c.finish()
		require.Zero(t, code)
		require.Contains(t, rest, "kcat -b "+addr+" -t "+topic+" -P\n")
		require.Contains(t, rest, "kcat -b "+addr+" -t "+topic+" -C -e\n")
		require.Equal(t, 2, strings.Count(rest, " -t "))
	}
}

func TestBrokersOnConsecutivePorts(t *testing.T) {
	t.Parallel()
	for range 50 { // until three free ports in a row are found
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		first := l.Addr().(*net.TCPAddr).Port
		l.Close()
		if first > 65000 {
			continue
		}
		c := start(t, "-listen", fmt.Sprintf("127.0.0.1:%d", first), "-brokers", "3")
		select {
		case <-c.code: // one of them is in use
			continue
		default:
		}
		line, err := c.stdout.ReadString('\n')
		if err != nil {
			continue
		}
		require.Equal(t, fmt.Sprintf("fakekafka ready on 127.0.0.1:%d\n", first), line)
		line, err = c.stdout.ReadString('\n')
		require.NoError(t, err)
		require.Equal(t, fmt.Sprintf("brokers: 127.0.0.1:%d 127.0.0.1:%d 127.0.0.1:%d\n", first, first+1, first+2), line)
		code, _ := c.finish()
		require.Zero(t, code)
		return
	}
	t.Fatal("no three free ports in a row")
}

func TestBrokersOnFreePorts(t *testing.T) {
	t.Parallel()
	c := start(t, "-listen", "127.0.0.1:0", "-brokers", "3", "-racks", "a,b,c")
	addr := c.ready(t)
	line, err := c.stdout.ReadString('\n')
	require.NoError(t, err)
	all := strings.Fields(strings.TrimPrefix(line, "brokers:"))
	require.Len(t, all, 3)
	require.Equal(t, addr, all[0])
	code, _ := c.finish()
	require.Zero(t, code)
}

func TestAPortInUse(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	c := start(t, "-listen", taken.Addr().String())
	require.Equal(t, 1, <-c.code)
	said := c.stderr.String()
	require.Equal(t, 1, strings.Count(said, "\n"), said)
	require.Contains(t, said, taken.Addr().String())
	require.Contains(t, said, "in use")
}

func TestBadFlags(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		args []string
		code int
		says []string
	}{
		{[]string{"-nope"}, 2, []string{"-nope"}},
		{[]string{"orders:6"}, 2, []string{`"orders:6" is not a flag`}},
		{[]string{"topic", "list"}, 2, []string{"use: fakekafka topics\n"}},
		{[]string{"topic", "consume", "orders"}, 2, []string{"use: fakekafka consume TOPIC"}},
		{[]string{"group"}, 2, []string{"use: fakekafka groups [NAME]"}},
		{[]string{"consumer-groups", "--describe"}, 2, []string{"use: fakekafka groups NAME"}},
		{[]string{"-topic", "orders:"}, 2, []string{"-topic orders:", "NAME:PARTITIONS"}},
		{[]string{"-topic", "orders:x"}, 2, []string{"-topic orders:x"}},
		{[]string{"-topic", "orders:0"}, 2, []string{`"orders"`, "1"}},
		{[]string{"-config", "num.partitions"}, 2, []string{"KEY=VALUE"}},
		{[]string{"-config", "no.such=1"}, 2, []string{"no.such"}},
		{[]string{"-config", "num.partitions=x"}, 2, []string{"num.partitions", `x`}},
		{[]string{"-config", "num.partitions=1", "-config", "num.partitions=x"}, 2, []string{"num.partitions", `x`}},
		{[]string{"-brokers", "2", "-racks", "a"}, 2, []string{"racks", "1 given for 2 brokers"}},
		{[]string{"-brokers", "0"}, 2, []string{"-brokers 0"}},
		{[]string{"-max-memory", "much"}, 2, []string{"-max-memory much", "512MiB"}},
		{[]string{"-max-memory", "-5"}, 2, []string{"-max-memory -5"}},
		{[]string{"-max-memory", "12KiB"}, 2, []string{"-max-memory 12288", "1048576"}},
		{[]string{"-log-level", "loud"}, 2, []string{"-log-level loud", "debug, info, warn or error"}},
		{[]string{"-topic", "my orders"}, 2, []string{"my orders"}},
		{[]string{"-topic", "orders:1:retention.ms=1h"}, 2, []string{"retention.ms"}},
		{[]string{"-topic", "orders:1:3"}, 1, []string{"-brokers 3"}},
		{[]string{"-kafka-version", "1"}, 2, nil},
		{[]string{"-tls", "-tls-client", "CN=a,b"}, 2, nil},
		{[]string{"-http", "0", "-http-token", "a b"}, 2, []string{"token"}},
		{[]string{"-schema-registry", "0", "-schema-registry-user", "alice"}, 2, []string{"NAME:PASSWORD"}},
		{[]string{"-schema-registry", "0", "-schema-compatibility", "some"}, 2, []string{"FULL_TRANSITIVE"}},
		{[]string{"-schema-registry", "0", "-schema", file(t, "a.avsc", "{")}, 2, []string{"a.avsc"}},
		{[]string{"-schema-registry", "0", "-schema", file(t, "a.json", `{"$ref":"#/none"}`)}, 2, []string{"a.json"}},
		{[]string{"-load", file(t, "my orders.jsonl", `{"value":"a"}`)}, 2, []string{"TOPIC=FILE"}},
		{[]string{"-topic", "a", "-load", file(t, "a.jsonl", `{"value":"a","partition":1}`)}, 1, []string{"line 1"}},
		{[]string{"-data-dir", file(t, "data", "")}, 1, []string{"data directory"}},
		{[]string{"-listen", "nowhere"}, 2, []string{`"nowhere"`, "HOST:PORT"}},
	} {
		var stdout, stderr bytes.Buffer
		code := run(context.Background(), append([]string{"-listen", "127.0.0.1:0"}, c.args...), &stdout, &stderr)
		require.Equal(t, c.code, code, "%v: %s", c.args, &stderr)
		require.Empty(t, stdout.String(), "%v", c.args)
		for _, s := range c.says {
			require.Contains(t, stderr.String(), s, "%v", c.args)
		}
	}
}

// As with Kafka's own --override: a script has its settings, and who calls it adds others.
func TestOfASettingGivenTwiceTheLastCounts(t *testing.T) {
	t.Parallel()
	c := start(t, "-listen", "127.0.0.1:0", "-config", "num.partitions=x", "-config", "num.partitions=2")
	c.ready(t)
	code, _ := c.finish()
	require.Zero(t, code)
}

func TestLaterTopicFlagReplacesAnEarlierOne(t *testing.T) {
	c := configOf(t, cmdline.Serve, "-topic", "orders:3:compact,users:2", "-topic", "orders:6")
	require.Equal(t, []clusterspec.Topic{{Name: "users", Partitions: new(2)}, {Name: "orders", Partitions: new(6)}}, c.Spec.Topics)
}

func TestVersionAndHelp(t *testing.T) {
	t.Parallel()
	var stdout, stderr bytes.Buffer
	require.Zero(t, run(context.Background(), []string{"-version"}, &stdout, &stderr))
	require.Regexp(t, `^fakekafka [^ ,]+, tested against `, stdout.String())
	require.Contains(t, stdout.String(), "Apache Kafka 4.3.1")
	stdout.Reset()
	require.Zero(t, run(context.Background(), []string{"-help"}, &stdout, &stderr))
	require.Contains(t, stderr.String(), "-topic")
}

func TestASettingWithoutMeaningIsOneLine(t *testing.T) {
	t.Parallel()
	c := start(t, "-listen", "127.0.0.1:0", "-config", "num.io.threads=4")
	c.ready(t)
	code, _ := c.finish()
	require.Zero(t, code)
	require.Equal(t, 1, strings.Count(c.stderr.String(), "\n"), c.stderr.String())
	require.Contains(t, c.stderr.String(), "num.io.threads")
}

// TestSignals runs the built command, as a user does.
func TestSignals(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("os.Process.Signal cannot send these signals on Windows")
	}
	for _, sig := range []os.Signal{os.Interrupt, syscall.SIGTERM} {
		cmd := exec.Command(binary.Path(t), "-listen", "127.0.0.1:0")
		stdout, err := cmd.StdoutPipe()
		require.NoError(t, err)
		require.NoError(t, cmd.Start())
		kill := time.AfterFunc(20*time.Second, func() { _ = cmd.Process.Kill() })
		r := bufio.NewReader(stdout)
		line, err := r.ReadString('\n')
		require.NoError(t, err)
		nc, err := net.Dial("tcp", strings.TrimSpace(strings.TrimPrefix(line, "fakekafka ready on ")))
		require.NoError(t, err)
		defer nc.Close() // it ends with a client connected
		require.NoError(t, cmd.Process.Signal(sig))
		_, _ = io.Copy(io.Discard, r)
		require.NoError(t, cmd.Wait(), "exit code 0 after %s", sig)
		kill.Stop()
	}
}
