package fakekafka_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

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

func TestFailureKeepsAHintBesideManyDiscards(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		inputs := []string{"customers", "orders", "prices", "shops", "stock"}
		for _, name := range inputs {
			topic := k.Topic(name)
			topic.Create(1, fk.With("cleanup.policy", "compact"))
			topic.Produce(fk.KV("k", "old"), fk.KV("k", "new"))
			topic.Compact()
		}
		k.Join("billing", fk.Member{ClientID: "worker", Topics: inputs})
		k.Group("billing").AwaitStable(t, 1)
		dialRaw(t, k, "worker").Do(produceTo(t, "reciepts", 0))
		f.timeout("misspelled", "is one of them misspelled?", hasReceipt(k))
	}, fk.Topic("receipts", 1), fk.Topic("reciepts", 1))
}

func TestFailureNamesOnlyTheOffsetsOfEachDeletion(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		expireOldRecord(t, k, "receipts")
		k.Topic("receipts").Produce(fk.V("a"))
		k.Topic("receipts").DeleteRecords(0, 2)
		k.FastForward(8 * 24 * time.Hour) // removes the segment of that record
		expireOldRecord(t, k, "receipts")
		f.timeout("latest", "offset 2 of receipts-0 was deleted by retention", hasReceipt(k))
	}, fk.Topic("receipts", 1))
}

func TestFailureNamesADeletionByMaxMemory(t *testing.T) {
	file := newFailureFile(t)
	for name, records := range map[string]int{"below": 5, "above": 11} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				for range records {
					k.Topic("orders").Produce(fk.Record{Value: make([]byte, 100<<10)})
					synctest.Wait()
				}
				joinCopier(t, k)
				if name == "below" {
					requireNoDiscard(t, hasReceipt(k))
					return
				}
				start := k.Topic("orders").LogStart(0)
				require.Greater(t, start, int64(1))
				f.timeout("input", fmt.Sprintf("offsets 0 to %d of orders-0 were deleted by MaxMemory", start-1), hasReceipt(k))
			}, fk.Topic("orders", 1), fk.Topic("receipts", 1), fk.MaxMemory(1<<20))
		})
	}
}
