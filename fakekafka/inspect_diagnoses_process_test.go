package fakekafka_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// startService starts a process without clients. The test connects in its place.
func startService(k *fk.Cluster) *fk.App {
	return k.Go("service", func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil })
}

func unconnectedProcesses(k *fk.Cluster) (all []fk.Diagnosis) {
	for _, d := range k.Diagnoses() {
		if d.Kind == fk.DiagnosisUnconnectedProcess {
			all = append(all, d)
		}
	}
	return all
}

func TestDiagnosisOfCrashedProcessWithoutConnections(t *testing.T) {
	t.Parallel()
	for name, join := range map[string]func(*testing.T, *fk.Cluster){
		"classic": func(t *testing.T, k *fk.Cluster) { joinRaw(t, k, "billing", "worker") },
		"consumer": func(t *testing.T, k *fk.Cluster) {
			c := dialRaw(t, k, "worker")
			c.Do(findGroup("billing"))
			resp := c.Do(&kmsg.ConsumerGroupHeartbeatRequest{
				Group: "billing", RebalanceTimeoutMillis: 60_000, SubscribedTopicNames: []string{"orders"}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
			})
			require.Zero(t, resp.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
		},
	} {
		t.Run(name, func(t *testing.T) {
			tb := faketb.New(t)
			k := fk.Start(tb, fk.Topic("orders", 1))
			app := startService(k)
			join(t, k)
			require.Empty(t, unconnectedProcesses(k), "it has not crashed")
			app.Crash()
			const message = `the crash of process "service" cut nothing off, because it never had a connection; ` +
				`client "worker", which connected after its start and joined group "billing", probably belongs to it ` +
				`and uses k.Bootstrap(): give it the process's addresses, Process.Addrs or KAFKA_BOOTSTRAP_SERVERS; ` +
				`if that client is the test's own, wait until the process has connected, before or after the crash`
			require.Equal(t, []fk.Diagnosis{{Kind: fk.DiagnosisUnconnectedProcess, Message: message, Group: "billing", ClientID: "worker"}}, unconnectedProcesses(k))
			require.Equal(t, 1, strings.Count(tb.End(), message))
		})
	}
}

func TestCrashWithoutAConnectionIsJudgedAtTheEndOfTheTest(t *testing.T) {
	t.Parallel()
	connect := func(t *testing.T, k *fk.Cluster, app *fk.App) {
		dialBroker(t, k, "worker", app.Process().Bootstrap()).Do(metadataRequest())
	}
	const once = `the crash of process "service" cut nothing off`
	for name, c := range map[string]struct {
		then func(*testing.T, *fk.Cluster, *fk.App)
		want string
	}{
		"it stays down":            {func(*testing.T, *fk.Cluster, *fk.App) {}, once},
		"it restarts":              {func(_ *testing.T, _ *fk.Cluster, app *fk.App) { app.Restart() }, once},
		"the cluster closes":       {func(_ *testing.T, k *fk.Cluster, _ *fk.App) { k.Close() }, once},
		"another process connects": {func(t *testing.T, k *fk.Cluster, _ *fk.App) { connect(t, k, k.Go("other", idleApp)) }, once},
		"it crashes again": {func(t *testing.T, k *fk.Cluster, app *fk.App) {
			app.Restart()
			dialRaw(t, k, "auditor").Do(fetchFrom(0, 0, -1, k.Name("orders"), 0))
			app.Crash()
		}, `the 2 crashes of process "service" cut nothing off`},

		"the next incarnation connects": {then: func(t *testing.T, k *fk.Cluster, app *fk.App) {
			app.Restart()
			connect(t, k, app)
		}},
		"only a middle incarnation connects": {then: func(t *testing.T, k *fk.Cluster, app *fk.App) {
			app.Restart()
			app.Restart()
			connect(t, k, app)
			app.Restart()
		}},
		"a new process with its name connects": {then: func(t *testing.T, k *fk.Cluster, _ *fk.App) { connect(t, k, startService(k)) }},
	} {
		for where, inScope := range map[string]bool{"cluster": false, "scope": true} {
			t.Run(name+"/"+where, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					tb := faketb.New(t)
					var k *fk.Cluster
					if inScope {
						k = fk.Start(t, fk.InMemoryNetwork()).Scope(tb, fk.Topic("orders", 1))
					} else {
						k = fk.Start(tb, fk.InMemoryNetwork(), fk.Topic("orders", 1))
					}
					app := startService(k)
					dialRaw(t, k, "auditor").Do(fetchFrom(0, 0, -1, k.Name("orders"), 0))
					app.Crash()
					c.then(t, k, app)
					require.False(t, tb.Failed())
					if c.want == "" {
						require.Empty(t, unconnectedProcesses(k))
						require.Empty(t, tb.End())
						return
					}
					failures := tb.End()
					require.Contains(t, failures, c.want)
					require.Equal(t, 1, strings.Count(failures, "cut nothing off"))
				})
			})
		}
	}
}

func TestCrashPassesIfAnEarlierProcessWithItsNameHasConnected(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		first := startService(k)
		dialBroker(t, k, "worker", first.Process().Bootstrap()).Do(metadataRequest())
		first.Stop()
		second := startService(k)
		dialRaw(t, k, "auditor").Do(fetchFrom(0, 0, -1, "orders", 0))
		second.Crash()
		require.Empty(t, unconnectedProcesses(k))
	}, fk.Topic("orders", 1))
}

func TestCrashThatLeavesAConsumerWithoutAGroupConnected(t *testing.T) {
	t.Parallel()
	shared := fk.Start(t)
	neighbor := shared.Scope(t)
	innocent := startService(neighbor)
	for range 2 { // the message of the second scope is the same
		tb := faketb.New(t)
		k := shared.Scope(tb, fk.Topic("orders", 1))
		app := startService(k)
		dialRaw(t, k, "worker").Do(fetchFrom(0, 0, -1, k.Name("orders"), 0))
		app.Crash()
		require.Len(t, unconnectedProcesses(k), 1)
		require.Contains(t, tb.End(), `cut nothing off, because it never had a connection; client "worker", which connected after its start and fetched records`)
	}
	innocent.Crash()
	require.Empty(t, unconnectedProcesses(neighbor))
}

func TestCrashThatLeavesAShareConsumerOutsideItsScopeConnected(t *testing.T) {
	t.Parallel()
	tb := faketb.New(t)
	k := fk.Start(t).Scope(tb, fk.Topic("orders", 1))
	app := startService(k)
	client := dialRaw(t, k, "worker")
	client.Do(metadataOf(k.Name("orders")))
	client.Do(&kmsg.ShareFetchRequest{Version: 1, GroupID: new("billing"), MemberID: new("worker")})
	app.Crash()
	require.Contains(t, tb.End(), "cut nothing off")
}

func TestDiagnosisOfUnconnectedProcessStaysInItsScope(t *testing.T) {
	t.Parallel()
	k := startRaw(t)
	tb := faketb.New(t)
	own, other := k.Scope(tb), k.Scope(t)
	app, innocent, outer := startService(own), startService(other), startService(k)
	joinRaw(t, k, own.Name("billing"), "worker")
	app.Crash()
	innocent.Crash()
	outer.Crash()
	require.Len(t, unconnectedProcesses(own), 1)
	require.Empty(t, unconnectedProcesses(other))
	require.Len(t, unconnectedProcesses(k), 1)
	require.Contains(t, tb.End(), "cut nothing off")
}

func TestNoDiagnosisOfUnconnectedProcessWithoutEvidence(t *testing.T) {
	t.Parallel()
	connect := func(t *testing.T, k *fk.Cluster, app *fk.App) *fk.App {
		dialBroker(t, k, "worker", app.Process().Addrs()[0]).Do(metadataRequest())
		return app
	}
	for name, run := range map[string]func(*testing.T, *fk.Cluster){
		"no client joins": func(t *testing.T, k *fk.Cluster) {
			app := startService(k)
			dialRaw(t, k, "producer").Do(produceTo(t, "orders", 0))
			app.Crash()
		},
		"the cluster closes": func(t *testing.T, k *fk.Cluster) {
			startService(k)
			joinRaw(t, k, "billing", "auditor")
			k.Close()
		},
		"a scripted member joins": func(t *testing.T, k *fk.Cluster) {
			app := startService(k)
			k.Join("billing", fk.Member{ClientID: "worker", Topics: []string{"orders"}})
			k.Group("billing").AwaitStable(t, 1)
			app.Crash()
		},
		"the client connected earlier": func(t *testing.T, k *fk.Cluster) {
			m := &rawMember{raw: dialRaw(t, k, "worker"), group: "billing", software: "apache-kafka-java"}
			m.identify()
			app := startService(k)
			m.joinAndSync()
			app.Crash()
		},
		"an earlier member reconnects": func(t *testing.T, k *fk.Cluster) {
			m := joinRaw(t, k, "billing", "worker")
			app := startService(k)
			require.Zero(t, dialRaw(t, k, "worker").Do(m.join()).(*kmsg.JoinGroupResponse).ErrorCode)
			app.Crash()
		},
		"the client belongs to another process": func(t *testing.T, k *fk.Cluster) {
			app := startService(k)
			other := k.Go("other", func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil })
			(&rawMember{raw: dialBroker(t, k, "worker", other.Process().Addrs()[0]), group: "billing", software: "apache-kafka-java"}).joinAndSync()
			app.Crash()
		},
		"the process had a connection": func(t *testing.T, k *fk.Cluster) {
			app := connect(t, k, startService(k))
			joinRaw(t, k, "billing", "auditor")
			app.Crash()
		},
		"an earlier incarnation had one": func(t *testing.T, k *fk.Cluster) {
			app := connect(t, k, startService(k))
			app.Restart()
			joinRaw(t, k, "billing", "auditor")
			app.Crash()
		},
		"the process has stopped": func(t *testing.T, k *fk.Cluster) {
			app := startService(k)
			joinRaw(t, k, "billing", "worker")
			app.Stop()
			app.Crash()
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := startRaw(t)
			run(t, k)
			require.Empty(t, unconnectedProcesses(k))
		})
	}
}
