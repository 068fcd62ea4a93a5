package clienttests

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// The first instance gets the advice on its commit interval and its close, and the second follows it.
func TestAdviceOnKafkaStreams(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("words", 1), fakekafka.Topic("counts", 1), fakekafka.WaitLimit(limit))
	g, app := k.Group("app"), startStreams(t, k.Bootstrap(), "app", "words", "counts")
	do := func(command, response string) {
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		require.NoError(t, app.do(ctx, command, response))
	}
	const settings = " processing.guarantee=at_least_once session.timeout.ms=60000 commit.interval.ms="
	const first, second = "first-StreamThread-1-consumer", "second-StreamThread-1-consumer"

	do("start first"+settings+"3600000", "running first")
	k.Topic("words").Produce(fakekafka.KV("1", "word"))
	awaitAdvice(t, "commits every commit.interval.ms", func() any { return g.LagAtMost(ended(t), 0) })
	do("close first", "closed first true")
	require.Contains(t, faketb.FatalMessage(t, func(tb testing.TB) { g.RequireLeft(tb, first) }), "unless its CloseOptions say to leave")
	require.NoError(t, g.Member(first).Evict())

	do("start second"+settings+"50", "running second")
	k.Topic("words").Produce(fakekafka.KV("2", "word"))
	g.AwaitLag(t, 0)
	do("leave second", "closed second true")
	g.RequireLeft(t, second)
}
