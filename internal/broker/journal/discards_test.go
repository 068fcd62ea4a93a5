package journal

import (
	"fmt"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

func TestDiscardsOfOneKindDisplaceNoOthers(t *testing.T) {
	var ds Discards
	ds.Add(Discard{Kind: LookupFailed, Topic: "orders"})
	ds.Add(Discard{Kind: TransactionAborted, Topic: "orders"})
	for p := range int32(100) {
		ds.Add(Discard{Kind: RecordsDeleted, Topic: "orders", Partition: p})
	}
	for i := range 3 * maxMissingTopics {
		ds.Add(Discard{Kind: LookupFailed, Topic: fmt.Sprint("missing-", i)})
	}
	deleted := ds.VisibleTo("", RecordsDeleted)
	require.Len(t, deleted, maxDiscardsOfKind)
	require.EqualValues(t, 99, deleted[maxDiscardsOfKind-1].Partition)
	require.Len(t, ds.VisibleTo("", TransactionAborted), 1)
	require.Len(t, ds.VisibleTo("", LookupFailed), maxMissingTopics)
	require.Len(t, ds.MissingTopics(""), maxTopicLookups)

	topics := 0
	ds.Forget("orders")
	ds.byTopic.Range(func(any, any) bool { topics++; return true })
	require.Equal(t, maxMissingTopics, topics)
}

func TestRepeatedDiscardCoversBoth(t *testing.T) {
	var ds Discards
	a, b := ledger.Recipient{Group: "a"}, ledger.Recipient{Group: "b"}
	ds.Add(Discard{Kind: RecordsDeleted, Topic: "orders", Offsets: ledger.Span{To: 3}, SentTo: []ledger.Recipient{a}})
	ds.Add(Discard{Kind: RecordsDeleted, Topic: "orders", Offsets: ledger.Span{From: 3, To: 5}, SentTo: []ledger.Recipient{a, b}})
	all := ds.VisibleTo("")
	require.Len(t, all, 1)
	require.Equal(t, ledger.Span{To: 5}, all[0].Offsets)
	require.Equal(t, []ledger.Recipient{a}, all[0].SentTo)
}

func TestDiscardsLoseNoCountToARemoval(t *testing.T) {
	var ds Discards
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for range 100 {
				ds.Add(Discard{Kind: LookupFailed, Topic: "orders"})
				ds.ForgetLookups("orders", ClientKey{})
				ds.Add(Discard{Kind: RecordsNotStored, Topic: "orders", Count: 2})
			}
		})
	}
	wg.Wait()
	require.Equal(t, 800, ds.VisibleTo("", RecordsNotStored)[0].Count)
}
