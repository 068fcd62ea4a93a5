//go:build long || e2e

package assertions

import (
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestAdviceToCreateTopicsFirst(t *testing.T) {
	t.Parallel()
	for _, fixed := range []bool{false, true} {
		f := start(t, 1, fakekafka.AutoCreateTopics(false))
		if fixed {
			f.createWithRecord("later")
		}
		r := kafka.NewReader(kafka.ReaderConfig{Brokers: f.k.Addrs(), GroupID: "g", Topic: "later", MaxWait: 100 * time.Millisecond})
		t.Cleanup(func() { r.Close() })
		f.g.AwaitStable(t, 1)
		if fixed {
			f.g.AwaitFetching(t)
			require.Empty(t, f.k.Diagnoses())
			continue
		}
		f.createWithRecord("later")
		found := f.k.Diagnoses()
		require.Len(t, found, 1)
		require.Contains(t, found[0].Message, "create the topics before you start the consumer")
	}
}

func TestAdviceToStartAShareGroupAtTheBeginning(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(2)
		require.Empty(t, poll(f.shareConsumer("w")))
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireNothingSkipped), "set the group config share.auto.offset.reset=earliest")
	})
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(2)
		require.NoError(t, f.g.SetConfig("share.auto.offset.reset", "earliest"))
		require.Len(t, poll(f.shareConsumer("w")), 2)
		f.g.RequireNothingSkipped(t)
	})
}
