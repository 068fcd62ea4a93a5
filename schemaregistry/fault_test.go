package schemaregistry_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

func TestFail(t *testing.T) {
	t.Parallel()
	_, registry, a := start(t)
	down := registry.Fail(503)
	a.fails("POST /subjects/a/versions", body(orderV1), 503)
	down.Await(t)
	mustRegister(t, registry, "b", "AVRO", orderV2) // the test itself is not affected
	down.Release()
	a.ok("GET /subjects", "", `["b"]`)
}

func TestStallInABubble(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		registry := schemaregistry.Start(t, k)
		a := newAPI(t, registry.URL())
		a.client.Transport.(*http.Transport).DialContext = k.DialContext
		stall := registry.Stall()

		a.client.Timeout = time.Minute
		_, _, err := a.try("POST /subjects/abandoned/versions", body(orderV1))
		require.ErrorIs(t, err, context.DeadlineExceeded)
		stall.Await(t)

		a.client.Timeout = 0
		began := time.Now()
		time.AfterFunc(time.Hour, stall.Release)
		a.register("a", orderV1, 1)
		require.Equal(t, time.Hour, time.Since(began))
		a.ok("GET /subjects", "", `["a"]`)
	})
}

func TestTheEndOfTheTestReleasesAStall(t *testing.T) {
	t.Parallel()
	k, registry, _ := start(t)
	stall := registry.Stall()
	result := make(chan int, 1)
	t.Cleanup(func() { require.Equal(t, http.StatusOK, <-result) })
	a := newAPI(t, "")
	k.Go("worker", func(_ context.Context, p *fk.Process) error {
		a.url = registry.URLFor(p)
		status, _, _ := a.try("GET /subjects", "")
		result <- status
		return nil
	})
	stall.Await(t)
}

func TestAFaultThatNoRequestMeetsFailsTheTest(t *testing.T) {
	t.Parallel()
	run := func(use func(testing.TB, *schemaregistry.Registry)) string {
		return faketb.Run(t, func(tb testing.TB) {
			use(tb, schemaregistry.Start(tb, fk.Start(t, fk.WaitLimit(50*time.Millisecond))))
		})
	}
	require.Contains(t, run(func(_ testing.TB, r *schemaregistry.Registry) { r.Fail(500).Release() }), "no request met Fail(500)")
	require.Contains(t, run(func(tb testing.TB, r *schemaregistry.Registry) { r.Stall().Optional().Await(tb) }), "no request met Stall()")
	require.Contains(t, run(func(_ testing.TB, r *schemaregistry.Registry) { r.Fail(200) }), "from 400 to 599")
	require.Empty(t, run(func(_ testing.TB, r *schemaregistry.Registry) { r.Stall().Optional() }))
}

func TestACrashCutsAProcessOff(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		registry := schemaregistry.Start(t, k)
		a := newAPI(t, "")
		a.client.Transport.(*http.Transport).DialContext = k.DialContext
		app := k.Go("worker", func(ctx context.Context, _ *fk.Process) error {
			<-ctx.Done()
			return nil
		})
		for n := range 2 {
			a.url = registry.URLFor(app.Process())
			require.Equal(t, a.url, registry.URLFor(app.Process()))
			a.register(fmt.Sprint("alive", n), orderV1, 1)
			app.Crash()
			status, _, _ := a.try("POST /subjects/dead/versions", body(orderV1))
			require.NotEqual(t, http.StatusOK, status)
			require.NoError(t, app.Restart())
		}
		a.url = registry.URL()
		a.ok("GET /subjects", "", `["alive0","alive1"]`)
	})
}
