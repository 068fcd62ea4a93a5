package main

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// deadLetters lists the records of a partition with their headers. It omits the batches, because
// timing decides how Kafka groups dead letters.
func (r *runner) deadLetters(o *tree.Object) (any, error) {
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.PartitionMaxBytes = int32(numOf(o.Values["Partition"], 0)), 10<<20
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.SessionEpoch = 11, -1
	req.Topics = []kmsg.FetchRequestTopic{{Topic: tree.Text(o.Values["Topic"]), Partitions: []kmsg.FetchRequestTopicPartition{p}}}
	resp, _, err := r.call("setup", r.bootstrap, req, 15*time.Second)
	if err != nil {
		return nil, err
	}
	topics := resp.(*kmsg.FetchResponse).Topics
	if len(topics) != 1 || len(topics[0].Partitions) != 1 {
		return nil, fmt.Errorf("the Fetch response lacks partition %d", p.Partition)
	}
	letters := []any{}
	for _, b := range wholeBatches(topics[0].Partitions[0].RecordBatches) {
		records, err := recordsOf(b)
		if err != nil {
			return nil, err
		}
		for _, record := range records {
			letters = append(letters, letterTree(record, b.FirstTimestamp+record.TimestampDelta64))
		}
	}
	out := tree.NewObject()
	out.Set("ErrorCode", num(topics[0].Partitions[0].ErrorCode))
	out.Set("Records", letters)
	return out, nil
}

func letterTree(r kmsg.Record, timestamp int64) *tree.Object {
	nullable := func(b []byte) any {
		if b == nil {
			return nil
		}
		return bytesToText(b)
	}
	headers := []any{}
	for _, h := range r.Headers {
		headers = append(headers, h.Key+"="+string(h.Value))
	}
	out := tree.NewObject()
	out.Set("Key", nullable(r.Key))
	out.Set("Value", nullable(r.Value))
	out.Set("Recent", time.Since(time.UnixMilli(timestamp)).Abs() < 10*time.Minute)
	out.Set("Headers", headers)
	return out
}
