package fakekafka_test

import (
	"fmt"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/core"
)

func TestControlDoesNotWaitForAClientThatDoesNotRead(t *testing.T) {
	t.Parallel()
	const total = 32 << 20 // more than the buffers of a socket hold
	for _, size := range []int{10_000, 900_000} {
		release := func(t *testing.T, k *fk.Cluster) {
			k.Topic("o").Produce(fk.Record{Value: make([]byte, size)})
			client, req, hold := dialRaw(t, k, "c"), brokertest.FetchRequest("o", 0, 0), k.On(fk.Fetch).Hold()
			requests := min(total/size, 500) // more would not fit into the broker's socket
			for range requests {
				client.Send(req)
			}
			hold.Await(t)
			hold.Release()
			if runtime.GOOS != "windows" || k.InMemory() {
				require.NotContains(t, k.Timeline(), "time limit")
			}
			require.NotContains(t, k.Timeline(), "still handling")
			for range requests {
				require.Greater(t, client.Skip(), size)
			}
		}
		t.Run(fmt.Sprint("memory/", size), func(t *testing.T) { fk.Bubble(t, release, fk.Topic("o", 1)) })
		t.Run(fmt.Sprint("socket/", size), func(t *testing.T) { release(t, fk.Start(t, fk.Topic("o", 1))) })
	}
}

func TestControlInAScriptedMembersHookDoesNotWaitForItsRequest(t *testing.T) {
	t.Parallel()
	for name, control := range map[string]func(*fk.Cluster){
		"DropConnections": func(k *fk.Cluster) { k.DropConnections("c") },
		"Produce":         func(k *fk.Cluster) { k.Topic("o").Produce(fk.V("x")) },
		"Restart":         func(k *fk.Cluster) { k.Broker(1).Restart() },
		"Release":         func(k *fk.Cluster) { k.On(fk.Produce).Optional().Hold().Release() },
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				dialRaw(t, k, "c").Do(metadataRequest())
				took := make(chan time.Duration, 1)
				k.On(fk.JoinGroup).Times(1).Before(func(*fk.Call) { took <- timeOf(func() { control(k) }) })
				k.JoinAll("g", fk.Member{Topics: []string{"o"}}, fk.Member{Topics: []string{"o"}})
				require.Zero(t, <-took)
				k.Group("g").AwaitStable(t, 2)
			}, fk.Topic("o", 1))
		})
	}
}

// With one processor, a fetch that Produce has woken nearly always runs only when the test waits for it.
func TestCallsAfterProduceSeeItsFetch(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	for name, call := range map[string]func(*testing.T, *fk.Cluster, *fk.App){
		"Kill":            func(_ *testing.T, k *fk.Cluster, _ *fk.App) { k.Broker(1).Kill() },
		"DropConnections": func(_ *testing.T, k *fk.Cluster, _ *fk.App) { k.DropConnections("a") },
		"Delete":          func(_ *testing.T, k *fk.Cluster, _ *fk.App) { k.Topic("o").Delete() },
		"DeleteRecords":   func(_ *testing.T, k *fk.Cluster, _ *fk.App) { k.Topic("o").DeleteRecords(0, 1) },
		"Corrupt":         func(_ *testing.T, k *fk.Cluster, _ *fk.App) { k.Topic("o").Replica(0, 1).Corrupt(0) },
		"LoseReply":       func(_ *testing.T, k *fk.Cluster, _ *fk.App) { k.On(fk.Fetch).Optional().LoseReply() },
		"Crash":           func(_ *testing.T, _ *fk.Cluster, a *fk.App) { a.Crash() },
		"Stop":            func(_ *testing.T, _ *fk.Cluster, a *fk.App) { a.Stop() },
		"Restart":         func(_ *testing.T, _ *fk.Cluster, a *fk.App) { a.Restart() },
		"Close":           func(_ *testing.T, k *fk.Cluster, _ *fk.App) { k.Close() },
		"after a read on the control loop": func(t *testing.T, k *fk.Cluster, _ *fk.App) {
			core.Of(k).Embedded().Loop.Do(func() { k.PausedClients() }) // it must not wait for the loop
			k.Broker(1).Kill()
		},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				app := k.Go("a", runUntilStopped)
				client, req := dialBroker(t, k, "a", app.Process().Bootstrap()), brokertest.FetchRequest("o", time.Minute, 0)
				client.Send(req)
				synctest.Wait()
				k.Topic("o").Produce(fk.V("intact"))
				call(t, k, app)
				require.Contains(t, string(client.Receive(req).(*kmsg.FetchResponse).Topics[0].Partitions[0].RecordBatches), "intact")
			}, fk.Topic("o", 1), fk.MaxFetchWait(time.Minute))
		})
	}
}
