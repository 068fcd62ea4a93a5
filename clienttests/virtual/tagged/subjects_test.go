//go:build faketime

package tagged

import (
	"context"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	_ "github.com/fakekafka/fakekafka/clienttests/virtual/testdata/early"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
	"github.com/fakekafka/fakekafka/realkafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

// TestSubject runs the function that the parent folder's test has chosen. Alone, it checks the clock.
func TestSubject(t *testing.T) {
	require.Less(t, time.Now().Year(), 2020)
	if name := os.Getenv("VIRTUAL_SUBJECT"); name != "" {
		subjects[name](t)
	}
}

var subjects = map[string]func(*testing.T){
	"output": func(*testing.T) {
		time.Sleep(time.Hour) // longer than the timeout
		fmt.Println("from fmt")
		log.Print("from log")
		slog.Info("from slog")
		print("from println\n")
		syscall.Write(1, []byte("from descriptor 1\n"))
	},
	"log files": func(t *testing.T) {
		for _, name := range []string{"/dev/stderr", "/dev/stdout"} {
			file, err := os.Create(name)
			require.NoError(t, err)
			defer file.Close()
			for _, lines := range []int{5000, 50_000} { // the second is more than a pipe can hold
				began := time.Now()
				for range lines {
					fmt.Fprintf(file, "%100s\n", "handled")
				}
				require.Zero(t, time.Since(began), name)
				time.Sleep(time.Second)
			}
		}
	},
	"panic": func(*testing.T) {
		go panic("boom")
		select {}
	},
	"fatal error": func(*testing.T) { new(sync.Mutex).Unlock() },
	"flags": func(t *testing.T) {
		_, hasDeadline := t.Deadline()
		fmt.Printf("processors %d, parallel %s, deadline %t\n", runtime.GOMAXPROCS(0), flag.Lookup("test.parallel").Value, hasDeadline)
	},

	"endless wait": func(*testing.T) { select {} },
	"own hold": func(t *testing.T) {
		k := fakekafka.Start(t, fakekafka.Config("connections.max.idle.ms", "-1"))
		k.On(fakekafka.Metadata).Hold()
		conn, err := net.Dial("tcp", k.Bootstrap())
		require.NoError(t, err)
		defer conn.Close()
		rawclient.RoundTrip(conn, "a", kmsg.NewPtrMetadataRequest())
	},
	"endless search": func(t *testing.T) {
		explore.Run(t, explore.Scenario{RunTimeout: 1e6 * time.Hour, Test: func(t testing.TB, _ *fakekafka.Cluster) { <-t.Context().Done() }})
	},
	"endless service": func(t *testing.T) {
		s := service(func(ctx context.Context, _ *kgo.Client, _ *kgo.Record) error {
			<-ctx.Done()
			return nil
		})
		s.Options = append(s.Options, fakekafka.WaitLimit(1000*time.Hour))
		servicetest.Run(t, s)
	},

	"signal": func(t *testing.T) {
		_, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGQUIT)
		stop()
		time.Sleep(time.Second)
	},
	"all signals": func(*testing.T) {
		signal.Notify(make(chan os.Signal, 1))
		time.Sleep(time.Second)
	},
	"busy loop": func(*testing.T) {
		for began := time.Now(); time.Since(began) < time.Second; {
			continue
		}
	},
	"slow child": func(t *testing.T) {
		signal.Notify(make(chan os.Signal, 1), os.Interrupt) // the test can still end without the clock
		// The child outlasts the checks for a deadlock, which follow the notice.
		child := exec.Command("sh", "-c", "cat; sleep 5")
		child.Stdin = os.Stdin
		require.NoError(t, child.Run())
	},
	"suspended": func(t *testing.T) {
		require.NoError(t, exec.Command("sh", "-c", "kill -STOP $PPID; sleep 13; kill -CONT $PPID").Run())
	},

	"exec": func(t *testing.T) {
		k := fakekafka.Start(t)
		k.Exec("a", func(*fakekafka.Process) *exec.Cmd { return exec.Command("true") })
		k.Group("g").AwaitStable(t, 1)
	},
	"build": func(t *testing.T) { fakekafka.Build(t, ".") },
	"real cluster": func(t *testing.T) {
		t.Setenv(realkafka.EnvBootstrap, fakekafka.Start(t).Bootstrap())
		fakekafka.Start(t, realkafka.FromEnv(), fakekafka.ManualClock(time.Now())) // that option would skip the test
	},
	"lossy service": func(t *testing.T) {
		servicetest.Run(t, service(func(ctx context.Context, cl *kgo.Client, r *kgo.Record) error {
			time.Sleep(time.Second) // in real time, Run would predict minutes
			cl.ProduceSync(context.WithoutCancel(ctx), &kgo.Record{Topic: "copies", Value: r.Value})
			return nil
		}))
	},
	"own connection": func(t *testing.T) {
		addr := startServer(t)
		servicetest.Run(t, service(func(context.Context, *kgo.Client, *kgo.Record) error {
			return exchange(addr, request("/hang"), "done", time.Second)
		}))
	},
	"lease": func(t *testing.T) {
		redis, s := startRedis(t), service(copyRecord)
		s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
				addr, lock := proxy(t, p, redis), redisCommands("SET lock 1 NX EX 3600", "PING")
				return consume(ctx, func(ctx context.Context, cl *kgo.Client, r *kgo.Record) error {
					for exchange(addr, lock, "+OK", 10*time.Second) != nil && ctx.Err() == nil {
						continue
					}
					return copyRecord(ctx, cl, r)
				}, kgo.SeedBrokers(p.Bootstrap()))
			})
		}
		servicetest.Run(t, s)
	},
	"store a record": func(t *testing.T) {
		fakekafka.Start(t, fakekafka.DataDir(flag.Arg(0)), fakekafka.Topic("orders", 1)).Topic("orders").Produce(fakekafka.V("virtual"))
		time.Sleep(10 * time.Minute) // retention runs
	},
	"server": serve,
}

func Example() {
	fmt.Println("no header")
	// Output: no header
}
