package fakekafka_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// This file tests that discards neither hide nor misstate a cause.

func TestFailureNamesAMissingTopicAfterManyLookups(t *testing.T) {
	t.Parallel()
	for name, create := range map[string]bool{"the others are created": true, "the others stay missing": false} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				shop, other := dialRaw(t, k, "shop"), dialRaw(t, k, "other")
				failLookup(t, shop, "reciepts", false)
				for i := range 70 {
					topic := fmt.Sprint("audit-", i)
					failLookup(t, other, topic, false)
					if create {
						k.Topic(topic).Create(1)
					}
				}
				failLookup(t, shop, "reciepts", false)
				assert.Contains(t, timeoutMessage(t, hasReceipt(k)), `client "shop" asked for topic "reciepts"`)
			}, fk.Topic("receipts", 1))
		})
	}
}
