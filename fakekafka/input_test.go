package fakekafka_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestFailureOfAServiceThatHasNotFoundItsInput(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		app := k.Go("worker", idleApp)
		k.Topic("orders").Produce(fk.V("a"))
		f.assertion("unconnected", `process "worker" has never connected`, k.AwaitIdle)
		app.Stop()

		m := k.Join("g", fk.Member{Topics: []string{"refunds", "ordres"}})
		m.AwaitOwned(t, map[string][]int32{"refunds": {0}})
		f.assertion("misspelled-idle", `asks for the topic "ordres"`, k.AwaitIdle)
		f.timeout("misspelled-lag", `asks for the topic "ordres"`, caughtUp(k.Group("g")))
		k.Group("g").Only("refunds").AwaitLag(t, 0)
	}, fk.Topic("orders", 1), fk.Topic("refunds", 1))
}

func TestAdviceOnUnreadInput(t *testing.T) {
	misspelled := func(topic func(*adviceRun) string, extra func(*adviceRun) fk.Option) func(*adviceRun) {
		return func(x *adviceRun) {
			x.start(fk.Topic("refunds", 1), extra(x)).Produce(fk.V("a"))
			x.k.Join("g", fk.Member{Topics: []string{"refunds", topic(x)}})
			x.g.AwaitLag(x, 1)
		}
	}
	adviceCases{
		"give it that address": func(x *adviceRun) {
			x.start().Produce(fk.V("a"))
			app := x.k.Go("worker", idleApp)
			dialBroker(x, x.k, "worker", ifFixed(x, app.Process().Bootstrap(), x.k.Bootstrap())).Do(metadataOf("orders"))
			x.k.AwaitIdle(x)
		},
		"check its security settings": func(x *adviceRun) {
			x.start().Produce(fk.V("a"))
			client := dialBroker(x, x.k, "worker", x.k.Go("worker", idleApp).Process().Bootstrap())
			if client.Do(&kmsg.ApiVersionsRequest{}); x.fixed {
				client.Do(metadataOf("orders"))
			}
			x.k.AwaitIdle(x)
		},
		"wait with AwaitLag instead": func(x *adviceRun) {
			x.start(fk.Topic("fixtures", 1))
			x.k.Topic("fixtures").Produce(fk.V("a"))
			x.k.Go("on-demand", idleApp)
			x.join(fk.Member{})
			ifFixed(x, func(tb testing.TB) { x.g.AwaitLag(tb, 0) }, x.k.AwaitIdle)(x)
		},
		"correct the misspelled name": misspelled(
			func(x *adviceRun) string { return ifFixed(x, "orders", "ordres") },
			func(*adviceRun) fk.Option { return fk.Seed(1) }),
		`create "orders-r" before the consumer starts`: misspelled(
			func(*adviceRun) string { return "orders-r" },
			func(x *adviceRun) fk.Option { return x.added(fk.Topic("orders-r", 1)) }),
	}.check(t)
}

func TestUnconnectedInstanceFailsAwaitIdleOnlyWithInput(t *testing.T) {
	t.Parallel()
	fetch := func(t *testing.T, k *fk.Cluster, _ *fk.App) { dialRaw(t, k, "reader").fetchOrdersAt(0) }
	for name, c := range map[string]struct {
		then  func(*testing.T, *fk.Cluster, *fk.App)
		fails bool
	}{
		"running":   {func(*testing.T, *fk.Cluster, *fk.App) {}, true},
		"restarted": {func(_ *testing.T, _ *fk.Cluster, app *fk.App) { app.Restart() }, true},
		"stopped":   {func(_ *testing.T, _ *fk.Cluster, app *fk.App) { app.Stop() }, false},
		"crashed":   {func(_ *testing.T, _ *fk.Cluster, app *fk.App) { app.Crash() }, false},
		"fetched":   {fetch, false},
		"fetched, and more input": {func(t *testing.T, k *fk.Cluster, app *fk.App) {
			fetch(t, k, app)
			k.Topic("orders").Produce(fk.V("b"))
		}, true},
		"fetched, and a client's record": {func(t *testing.T, k *fk.Cluster, app *fk.App) {
			fetch(t, k, app)
			dialRaw(t, k, "writer").assertServed(brokertest.ProduceRequest("orders", 0, oneRecord(t, "b")))
		}, false},
		"skipped": {func(t *testing.T, k *fk.Cluster, _ *fk.App) { dialRaw(t, k, "reader").fetchOrdersAt(1) }, true},
		"deleted": {func(_ *testing.T, k *fk.Cluster, _ *fk.App) { k.Topic("orders").DeleteRecords(0, 1) }, false},
		"connected before its restart": {func(t *testing.T, k *fk.Cluster, app *fk.App) {
			dialBroker(t, k, "worker", app.Process().Bootstrap()).Do(metadataOf("orders"))
			app.Restart()
		}, false},
		"another has exited": {func(_ *testing.T, k *fk.Cluster, app *fk.App) {
			app.Stop()
			k.Go("job", func(context.Context, *fk.Process) error { return nil })
		}, true},
		"another has exited, and the test has stopped it": {func(t *testing.T, k *fk.Cluster, app *fk.App) {
			app.Stop()
			job := k.Go("job", returning(nil))
			job.AwaitExit(t)
			job.Stop()
		}, false},
		"another has connected and exited": {func(t *testing.T, k *fk.Cluster, app *fk.App) {
			app.Stop()
			k.Go("job", func(_ context.Context, p *fk.Process) error {
				dialBroker(t, k, "job", p.Bootstrap()).Do(metadataOf("orders"))
				return nil
			})
		}, false},
		"another scope's has exited": {func(t *testing.T, k *fk.Cluster, app *fk.App) {
			app.Stop()
			faketb.Run(t, func(tb testing.TB) { k.Scope(tb).Go("job", returning(nil)).AwaitExit(tb) })
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				app := k.Go("worker", idleApp)
				k.Topic("orders").Produce(fk.V("a"))
				c.then(t, k, app)
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				if err := k.Idle(ctx); c.fails {
					require.ErrorContains(t, err, "has never connected")
				} else {
					require.NoError(t, err)
				}
			}, fk.Topic("orders", 1))
		})
	}
}

func TestInputConcernsOnlyItsScope(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		opts := []fk.Option{fk.Topic("orders", 1), fk.Topic("refunds", 1)}
		producing, unconnected, misspelled := k.Scope(t, opts...), k.Scope(t, opts...), k.Scope(t, opts...)
		producing.Topic("orders").Produce(fk.V("a"))
		app := unconnected.Go("worker", idleApp)
		misspelled.Join("g", fk.Member{Topics: []string{"refunds", "ordres"}})
		for _, c := range []*fk.Cluster{k, producing, unconnected, misspelled} {
			c.AwaitIdle(t)
		}

		unconnected.Topic("orders").Produce(fk.V("a"))
		require.Contains(t, failure(t, unconnected.AwaitIdle), "has never connected")
		require.Contains(t, failure(t, k.AwaitIdle), "has never connected")
		app.Stop()
		misspelled.Topic("orders").Produce(fk.V("a"))
		require.Contains(t, failure(t, misspelled.AwaitIdle), `asks for the topic "scope3-ordres"`)
		producing.AwaitIdle(t)
	})
}

func TestTopicThatTheTestHasDeletedIsNoMisspelling(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.Topic("audit-us").Produce(fk.V("a"))
		k.Join("g", fk.Member{Topics: []string{"orders", "audit-eu"}})
		k.Group("g").AwaitStable(t, 1)
		k.Topic("audit-eu").Delete()
		k.Group("g").AwaitLag(t, 0)
		k.AwaitIdle(t)
	}, fk.Topic("orders", 1), fk.Topic("audit-eu", 1), fk.Topic("audit-us", 1))
}

func TestScopeWaitsForAGroupWithoutItsPrefix(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, shared *fk.Cluster) {
		k := shared.Scope(t)
		m := joinAsProcess(t, k, k.Go("worker", idleApp), "g", nil)
		m.Do(fetchFrom(0, 0, -1, "orders", 0))
		k.AwaitIdle(t)
		shared.Topic("orders").Produce(fk.V("a"))
		require.Regexp(t, "group g has.*a group ID from Name", canceledMessage(t, k.Idle))
		shared.Scope(t).AwaitIdle(t)
	}, fk.Topic("orders", 1))
}

func TestControlOfAClientThatConnectsLaterPasses(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	k.DropConnections("late")
	k.Broker(1).Isolate("late")
	k.Broker(1).Heal()
	dialRaw(t, k, "late").Do(metadataRequest())
}
