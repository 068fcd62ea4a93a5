package main

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// records implements @Records. It sends one Fetch v11, and returns the batches with their records,
// the aborted transactions, the high watermark and the last stable offset. It does not remove aborted
// records, even with ReadCommitted.
func (r *runner) records(o *tree.Object) (any, error) {
	fetched, err := r.fetchPartition(o)
	if err != nil {
		return nil, err
	}
	result := tree.NewObject()
	result.Set("ErrorCode", num(fetched.ErrorCode))
	result.Set("HighWatermark", num(fetched.HighWatermark))
	result.Set("LastStableOffset", num(fetched.LastStableOffset))
	if fetched.AbortedTransactions == nil {
		result.Set("AbortedTransactions", nil)
	} else {
		aborted := []any{}
		for _, a := range fetched.AbortedTransactions {
			entry := tree.NewObject()
			entry.Set("ProducerID", num(a.ProducerID))
			entry.Set("FirstOffset", num(a.FirstOffset))
			aborted = append(aborted, entry)
		}
		result.Set("AbortedTransactions", aborted)
	}
	batches, err := listBatches(fetched.RecordBatches)
	if err != nil {
		return nil, err
	}
	result.Set("Batches", batches)
	return result, nil
}

// fetchPartition fetches the partition that a request of @Records names.
func (r *runner) fetchPartition(o *tree.Object) (*kmsg.FetchResponseTopicPartition, error) {
	req := kmsg.NewPtrFetchRequest()
	req.Version = 11
	req.ReplicaID = -1
	req.MaxWaitMillis = int32(numOf(o.Values["MaxWaitMs"], 300))
	req.MinBytes = 1
	req.MaxBytes = 10 << 20
	req.SessionID, req.SessionEpoch = 0, -1
	if readCommitted, _ := o.Values["ReadCommitted"].(bool); readCommitted {
		req.IsolationLevel = 1
	}
	t := kmsg.NewFetchRequestTopic()
	t.Topic = tree.Text(o.Values["Topic"])
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition = int32(numOf(o.Values["Partition"], 0))
	p.FetchOffset = numOf(o.Values["Offset"], 0)
	p.CurrentLeaderEpoch = -1
	p.LogStartOffset = -1
	p.PartitionMaxBytes = 10 << 20
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	resp, _, err := r.call("setup", r.bootstrap, req, 15*time.Second)
	if err != nil {
		return nil, err
	}
	response := resp.(*kmsg.FetchResponse)
	if len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return nil, fmt.Errorf("fetch answer without the partition (error %d)", response.ErrorCode)
	}
	return &response.Topics[0].Partitions[0], nil
}

// listBatches returns the complete batches in raw, in the notation of @Records.
func listBatches(raw []byte) ([]any, error) {
	out := []any{}
	for _, b := range wholeBatches(raw) {
		records, err := recordsOf(b)
		if err != nil {
			return nil, err
		}
		entry := tree.NewObject()
		entry.Set("BaseOffset", num(b.FirstOffset))
		entry.Set("ProducerID", num(b.ProducerID))
		entry.Set("ProducerEpoch", num(b.ProducerEpoch))
		entry.Set("Sequence", num(b.FirstSequence))
		entry.Set("Transactional", b.Attributes&transactionalBit != 0)
		entry.Set("Control", b.Attributes&controlBit != 0)
		items := []any{}
		for _, record := range records {
			item := tree.NewObject()
			item.Set("Offset", num(b.FirstOffset+int64(record.OffsetDelta)))
			item.Set("Key", bytesToText(record.Key))
			item.Set("Value", bytesToText(record.Value))
			items = append(items, item)
		}
		entry.Set("Records", items)
		out = append(out, entry)
	}
	return out, nil
}
