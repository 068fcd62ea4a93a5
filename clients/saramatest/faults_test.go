package saramatest_test

import (
	"testing"

	"github.com/IBM/sarama"

	"github.com/fakekafka/fakekafka/internal/testkit/adaptertest"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestFaults(t *testing.T) {
	long.Only(t)
	matrix := adaptertest.Matrix{Freezes: "^stall/", Differences: []adaptertest.Difference{{
		Name:      "an early heartbeat ends the session, and Consume fails",
		Scenarios: "^(outage|no leader|no coordinator)/(idle|busy) member/", Phase: true,
	}}}
	client(nil).TestFaults(t, matrix)
	t.Run("Return.Errors", func(t *testing.T) {
		if !adaptertest.AllFaults() {
			t.Skip("it runs in .ci/soak; pass -allfaults to run it")
		}
		client(func(config *sarama.Config) { config.Consumer.Return.Errors = true }).TestFaults(t, matrix)
	})
}
