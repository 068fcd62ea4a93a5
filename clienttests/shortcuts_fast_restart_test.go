package clienttests

import (
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var restartKills = flag.Int("restart-kills", 2, "how often TestFastRestartBesideAHealthyWorker kills each worker")

// killedWorkerArg makes the test binary run one of killedKinds.
const killedWorkerArg = "killed-worker"

// killedKinds returns the workers that run in a child. Their static members have this instance ID.
func killedKinds(instance string) []workerKind {
	kip848 := []kgo.Opt{kgo.ServerSideBalancer(), kgo.Balancers(kgo.StickyBalancer())}
	return append([]workerKind{
		{"franz-go", franzWorker()},
		{"franz-go static", franzWorker(kgo.InstanceID(instance))},
		{"franz-go KIP-848", franzWorker(kip848...)},
		{"franz-go KIP-848 static", franzWorker(append(kip848, kgo.InstanceID(instance))...)},
		{"sarama", saramaWorker},
		{"kafka-go", kafkaGoWorker},
	}, librdkafkaKilledKinds(instance)...)
}

// runKilledWorker prints the records that it receives, as Members.java does, until its input ends.
func runKilledWorker(kind, addr, instance string) {
	onReceive = func(value []byte) { fmt.Printf("record\tworker\t%s\n", value) }
	kinds := killedKinds(instance)
	i := slices.IndexFunc(kinds, func(k workerKind) bool { return k.name == kind })
	if _, err := kinds[i].start(addr, "billing", "orders"); err != nil {
		log.Fatal(err)
	}
	_, _ = io.Copy(io.Discard, os.Stdin)
}

func killedKindNames() (names []string) {
	for _, kind := range killedKinds("") {
		names = append(names, kind.name)
	}
	return append(names, "Java", "Java KIP-848 static")
}

// editLoop is a cluster with the command's settings and -fast-restart. It gets steady input.
type editLoop struct {
	testing.TB
	k         *fakekafka.Cluster
	kind      string
	sent      *production
	stopInput func()
	received  sync.Map
}

func newEditLoop(t testing.TB, kind string) *editLoop {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 4), core.Set(func(o *core.Options) {
		o.Broker.FastRestart, o.Broker.InitialDelay = true, 300*time.Millisecond
	}))
	stop := make(chan struct{})
	l := &editLoop{TB: t, k: k, kind: kind, sent: produceSteadily(t.Context(), k.Bootstrap(), "orders", stop)}
	l.stopInput = sync.OnceFunc(func() { close(stop); <-l.sent.done })
	t.Cleanup(l.stopInput)
	return l
}

// command returns a worker's command and its standard input.
func (l *editLoop) command(instance string) (*exec.Cmd, string) {
	if !strings.HasPrefix(l.kind, "Java") {
		return exec.Command(os.Args[0], killedWorkerArg, l.kind, l.k.Bootstrap(), instance), ""
	}
	fields := []string{"start", "worker", "orders", "bootstrap.servers=" + l.k.Bootstrap(), "group.id=billing", "auto.offset.reset=earliest"}
	if l.kind != "Java" {
		fields = append(fields, "group.protocol=consumer", "group.instance.id="+instance)
	}
	_, path := compiled(l.TB, "Members")
	return exec.Command("java", "-XX:TieredStopAtLevel=1", "-Xmx256m", "-cp", path, "Members"), strings.Join(fields, "\t") + "\n"
}

// killedWorker is a running child.
type killedWorker struct {
	kill  func()
	works chan struct{} // closed at its first record
}

func (l *editLoop) start(instance string) killedWorker {
	cmd, input := l.command(instance)
	stdin, err := cmd.StdinPipe()
	require.NoError(l, err)
	stdout, err := cmd.StdoutPipe()
	require.NoError(l, err)
	require.NoError(l, cmd.Start())
	w := killedWorker{works: make(chan struct{})}
	markWorking := sync.OnceFunc(func() { close(w.works) })
	var reader sync.WaitGroup
	reader.Go(func() {
		eachLine(stdout, func(line string) {
			if value, ok := strings.CutPrefix(line, "record\tworker\t"); ok {
				l.received.Store(value, true)
				markWorking()
			}
		})
	})
	w.kill = sync.OnceFunc(func() {
		_ = cmd.Process.Kill()
		reader.Wait()
		_ = cmd.Wait()
	})
	l.Cleanup(w.kill)
	_, err = io.WriteString(stdin, input)
	require.NoError(l, err)
	return w
}

// work starts a worker and waits for its first record.
func (l *editLoop) work(instance string) killedWorker {
	w := l.start(instance)
	select {
	case <-w.works:
	case <-time.After(2 * time.Minute):
		l.Fatal("the worker has received no record")
	}
	return w
}

func TestFastRestartBesideAHealthyWorker(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, kind := range killedKindNames() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			l := newEditLoop(t, kind)
			g := l.k.Group("billing")
			l.work("healthy")
			healthy := g.State().Members[0].ID

			random := rand.New(rand.NewPCG(1, 2))
			for i := range *restartKills {
				if i%2 == 0 {
					l.work("edited").kill()
					continue
				}
				w := l.start("edited") // this one is killed while it starts or joins
				time.Sleep(time.Duration(random.Int64N(int64(3 * time.Second))))
				w.kill()
			}
			l.work("edited")

			l.stopInput()
			require.NoError(t, l.sent.err)
			isMissing := func(value string) bool { _, ok := l.received.Load(value); return !ok }
			hasAll := func() bool { return !slices.ContainsFunc(l.sent.soFar(), isMissing) }
			require.Eventually(t, hasAll, 2*time.Minute, 20*time.Millisecond, "a record is lost")
			for _, e := range g.History() {
				require.NotEqual(t, groups.EventExpired, e.Kind, "the group has waited for a session timeout")
				require.False(t, e.Kind == groups.EventEvicted && e.Member == healthy, "the healthy worker was evicted")
			}
		})
	}
}

// BenchmarkFastRestart measures the time from a kill to the first record of the next process.
func BenchmarkFastRestart(b *testing.B) {
	for _, kind := range killedKindNames() {
		for _, company := range []string{"alone", "beside another"} {
			b.Run(kind+"/"+company, func(b *testing.B) {
				l := newEditLoop(b, kind)
				if company != "alone" {
					l.work("healthy")
				}
				for w := l.work("edited"); b.Loop(); w = l.work("edited") {
					w.kill()
				}
			})
		}
	}
}
