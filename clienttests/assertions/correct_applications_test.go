//go:build long || e2e

package assertions

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// sarama looks up the log end after each assignment, even if it starts at the oldest offset.
func TestSaramaThatIsPausedAcrossARebalanceSkipsNothing(t *testing.T) {
	t.Parallel()
	f := start(t, 1)
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	group, err := sarama.NewConsumerGroup(saramatest.Configure(f.k, "w", config), "g", config)
	require.NoError(t, err)
	var consuming sync.WaitGroup
	defer consuming.Wait()
	defer group.Close()
	consuming.Go(func() {
		for group.Consume(context.Background(), []string{"in"}, saramaHandler(func(int64) {})) == nil {
		}
	})
	f.g.AwaitFetching(t)

	group.PauseAll()
	join := f.g.Hold(fakekafka.Join)
	require.NoError(t, f.g.Rebalance())
	join.Await(t)
	f.fill(1)
	join.Release()
	f.g.AwaitStable(t, 1)
	group.ResumeAll()
	f.g.AwaitLag(t, 0)
	f.g.RequireNothingSkipped(t)
	f.g.RequireSafeCommits(t)
}

func TestCommitsAfterAnOutOfRangeReset(t *testing.T) {
	for _, growth := range []int{0, 5} { // the log may pass the old commit before the next one
		inBubble(t, func(t *testing.T, f fixture) {
			f.fill(3)
			f.reset(0, 5)
			cl := f.consumer("w1", kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
			require.Len(t, poll(cl), 3)
			f.fill(growth)
			for offset := range int64(3) {
				f.commit(cl, 0, offset+1)
			}
			f.g.RequireNothingSkipped(t)
			f.g.RequireSafeCommits(t)

			f.commit(cl, 0, 1)
			require.Contains(t, faketb.FatalMessage(t, f.g.RequireSafeCommits), "backwards from offset 3")
		})
	}
}

func TestKafkaGoCommitsAPartitionThatHasMoved(t *testing.T) {
	t.Parallel()
	f := start(t, 2)
	require.NoError(t, f.k.Topic("in").Produce(fakekafka.V("x").On(0), fakekafka.V("y").On(1)))
	reader := func(id string) *kafka.Reader {
		config := kafka.ReaderConfig{GroupID: "g", Topic: "in"}
		kafkagotest.ConfigureReader(f.k, id, &config)
		r := kafka.NewReader(config)
		t.Cleanup(func() { r.Close() })
		return r
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	first, fetched := reader("w1"), make([]kafka.Message, 2)
	for i := range fetched {
		var err error
		fetched[i], err = first.FetchMessage(ctx)
		require.NoError(t, err)
	}
	f.g.RequireSafeCommits(t)

	reader("w2")
	f.g.AwaitStable(t, 2)
	require.NoError(t, first.CommitMessages(ctx, fetched...))
	require.Len(t, f.g.UnsafeCommits(), 1)
	require.Regexp(t, `w1: committed in-\d at offset 1 while w2 \(.*\) owned it; the client looks like kafka-go`,
		faketb.FatalMessage(t, f.g.RequireSafeCommits))
}
