package clienttests

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// newestJava selects a Java client that is newer than the broker, so it must negotiate older request
// versions than it prefers.
const newestJava = "-Dkafka.version=4.4.0"

// TestJavaNewest runs one test for each kind of client. All other Java tests use the broker's release.
func TestJavaNewest(t *testing.T) {
	program := javaStory(t, newestJava)
	t.Parallel()
	t.Run("story", func(t *testing.T) { story(t, program, "lz4") })
	t.Run("transactions", func(t *testing.T) { transactions(t, program) })
	t.Run("share consumer", func(t *testing.T) { javaShareConsumer(t, newestJava) })
	t.Run("consumer protocol", func(t *testing.T) {
		j := startJVMWith(t, newestJava)
		k := fakekafka.Start(t, fakekafka.Topic("orders", 2), fakekafka.WaitLimit(limit))
		g := k.Group("billing")
		join := func(name string) *javaMember {
			m, err := j.start(name, k.Bootstrap(), "billing", "orders", "group.protocol=consumer", "auto.commit.interval.ms=100")
			require.NoError(t, err)
			return m
		}
		first, second := join("first"), join("second")
		g.AwaitStable(t, 2)
		require.Equal(t, "consumer", g.State().Protocol)
		g.RequireBalanced(t)

		require.NoError(t, k.Topic("orders").Produce(fakekafka.V("a").On(0), fakekafka.V("b").On(1)))
		g.AwaitLag(t, 0)
		require.NoError(t, first.close())
		g.AwaitStable(t, 1)
		g.RequireNothingSkipped(t)
		require.NoError(t, second.close())
	})
}
