package fakekafka_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestProcessStepOutsideASearch(t *testing.T) {
	withAppCluster(t, func(t *testing.T, k *fakekafka.Cluster) {
		app := k.Go("worker", idleApp)
		p, calls, result := app.Process(), 0, error(nil)
		insert := func() error { calls++; return result }
		require.NoError(t, p.Step("insert", insert))
		result = errors.New("duplicate key")
		require.Same(t, result, p.Step("insert", insert))
		require.ErrorContains(t, p.Step("insert", nil), "nil")
		require.Equal(t, 2, calls)

		app.Crash()
		require.NoError(t, app.Restart())
		require.ErrorContains(t, p.Step("insert", insert), `incarnation 1 of process "worker" has crashed`)
		require.Equal(t, 2, calls)
		require.Same(t, result, app.Process().Step("insert", insert))
	})
}

func TestExternalIsNoBrokerAPI(t *testing.T) {
	for call, use := range map[string]func(*fakekafka.Cluster){
		"On(External)":       func(k *fakekafka.Cluster) { k.On(fakekafka.External).Drop() },
		"Requests(External)": func(k *fakekafka.Cluster) { k.Requests(fakekafka.External).Count() },
	} {
		tb := faketb.New(t)
		use(fakekafka.Start(tb))
		failure := tb.End()
		require.Contains(t, failure, call)
		require.Contains(t, failure, "only package explore acts on them")
	}
}
