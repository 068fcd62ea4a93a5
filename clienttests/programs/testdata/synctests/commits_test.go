// Package synctests has a test that freezes its bubble unless franz-go is built with the tag synctests.
package synctests

import (
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// The second commit waits for a mutex of the first, which waits for its delayed response.
func TestConcurrentCommits(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		k.Topic("orders").Produce(fakekafka.V("hello"))
		cl, err := kgo.NewClient(append(kgotest.Opts(k, "worker"),
			kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())...)
		if err != nil {
			t.Fatal(err)
		}
		defer cl.Close()
		records := cl.PollFetches(t.Context()).Records()

		k.On(fakekafka.OffsetCommit).Delay(time.Second)
		var commits sync.WaitGroup
		for range 2 {
			commits.Go(func() {
				if err := cl.CommitRecords(t.Context(), records...); err != nil {
					t.Error(err)
				}
			})
		}
		commits.Wait()
		k.Group("billing").RequireLag(t, 0)
	}, fakekafka.Topic("orders", 1))
}
