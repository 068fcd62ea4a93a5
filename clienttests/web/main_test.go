package web

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

func TestMain(m *testing.M) {
	if err := loadSpecification(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer func() { closeBrowser() }()
	m.Run()
}

// broker is a running fakekafka binary.
type broker struct {
	t                              *testing.T
	bootstrap, pageURL, url, token string
	registry, tlsDir               string
	stop                           func()
}

func start(t *testing.T, args ...string) *broker {
	t.Helper()
	return launch(t, append(args, "-http", "127.0.0.1:0")...)
}

// launch runs the binary and reads its output up to the first blank line.
func launch(t *testing.T, args ...string) *broker {
	t.Helper()
	cmd := exec.Command(binary.Path(t), append(args, "-listen", "127.0.0.1:0")...)
	cmd.Env = append(os.Environ(), "TMPDIR="+t.TempDir()) // a killed broker cannot clean up
	cmd.Stderr = t.Output()
	stdout, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	b := &broker{t: t, stop: sync.OnceFunc(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })}
	t.Cleanup(b.stop)
	for lines := bufio.NewScanner(stdout); lines.Scan() && lines.Text() != ""; {
		if addr, ok := strings.CutPrefix(lines.Text(), "fakekafka ready on "); ok {
			b.bootstrap = addr
		}
		if url, ok := strings.CutPrefix(lines.Text(), "schema registry: "); ok {
			b.registry = url
		}
		if dir, ok := strings.CutPrefix(lines.Text(), "TLS files for clients: "); ok {
			b.tlsDir = dir
		}
		if url, ok := strings.CutPrefix(lines.Text(), "web page and HTTP API: "); ok {
			b.pageURL = url
			b.url, b.token, _ = strings.Cut(url, "/#token=")
		}
	}
	require.NotEmpty(t, b.bootstrap)
	return b
}

func (b *broker) client(opts ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(strings.Split(b.bootstrap, ",")...))...)
	require.NoError(b.t, err)
	b.t.Cleanup(client.Close)
	return client
}

// consume starts a consumer of the topic orders that commits what it reads.
func (b *broker) consume(group, name string, opts ...kgo.Opt) *kgo.Client {
	client := b.client(append([]kgo.Opt{
		kgo.ClientID(name), kgo.ConsumerGroup(group), kgo.ConsumeTopics("orders"), kgo.WithContext(b.t.Context()),
		kgo.HeartbeatInterval(100 * time.Millisecond), kgo.FetchMaxWait(100 * time.Millisecond), kgo.AutoCommitInterval(100 * time.Millisecond),
	}, opts...)...)
	go func() {
		for ctx := b.t.Context(); ctx.Err() == nil && !client.PollFetches(ctx).IsClientClosed(); {
		}
	}()
	return client
}
