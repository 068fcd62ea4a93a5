package main

import (
	"fmt"
	"reflect"
	"slices"
	"time"
	"unicode/utf16"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

const offsetsTopic = "__consumer_offsets"

// groupLogs implements @OffsetsTopic.
func (r *runner) groupLogs(o *tree.Object) (any, error) {
	var req struct {
		Groups []string
		Types  []int16 // the record types to keep; all if empty
	}
	if err := fill(o, reflect.ValueOf(&req).Elem(), "@OffsetsTopic"); err != nil {
		return nil, err
	}
	all := []any{}
	for _, group := range req.Groups {
		records, err := r.groupRecords(group, req.Types)
		if err != nil {
			return nil, err
		}
		all = append(all, records...)
	}
	out := tree.NewObject()
	out.Set("Records", all)
	return out, nil
}

// groupRecords returns the decoded records of a group, in log order. If types is not empty, it
// returns only the records of these types.
func (r *runner) groupRecords(group string, types []int16) ([]any, error) {
	partition, addr, err := r.locateGroup(group)
	if err != nil {
		return nil, err
	}
	batches, err := r.readOffsetsPartition(addr, partition)
	if err != nil {
		return nil, err
	}
	var out []any
	for _, b := range batches {
		if b.Attributes&controlBit != 0 { // a transaction marker
			continue
		}
		records, err := recordsOf(b)
		if err != nil {
			return nil, fmt.Errorf("%s-%d: %w", offsetsTopic, partition, err)
		}
		for _, record := range records {
			o := decodeCoordinatorRecord(record.Key, record.Value, b.Attributes&transactionalBit != 0)
			wanted := len(types) == 0 || slices.Contains(types, int16(numOf(o.Values["Type"], -1)))
			if wanted && o.Values["Group"] == group {
				out = append(out, o)
			}
		}
	}
	return out, nil
}

// locateGroup returns the group's partition of __consumer_offsets, and the address of its leader.
func (r *runner) locateGroup(group string) (partition int32, addr string, err error) {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 12
	req.Topics = []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr(offsetsTopic)}}
	resp, _, err := r.call("setup", r.bootstrap, req, 10*time.Second)
	if err != nil {
		return 0, "", err
	}
	meta := resp.(*kmsg.MetadataResponse)
	if len(meta.Topics) != 1 || meta.Topics[0].ErrorCode != 0 {
		return 0, "", fmt.Errorf("no metadata for %s", offsetsTopic)
	}
	partition = int32(groupPartition(group, len(meta.Topics[0].Partitions)))
	for _, p := range meta.Topics[0].Partitions {
		for _, b := range meta.Brokers {
			if p.Partition == partition && b.NodeID == p.Leader {
				return partition, fmt.Sprintf("%s:%d", b.Host, b.Port), nil
			}
		}
	}
	return 0, "", fmt.Errorf("no leader for %s-%d", offsetsTopic, partition)
}

// groupPartition returns which of n partitions holds a group. Like Kafka, it takes the absolute
// value of Java's String.hashCode (0 for the smallest int32), modulo n.
func groupPartition(group string, n int) int {
	var h int32
	for _, c := range utf16.Encode([]rune(group)) {
		h = 31*h + int32(c)
	}
	if h == -1<<31 {
		h = 0
	}
	if h < 0 {
		h = -h
	}
	return int(h) % n
}

// readOffsetsPartition returns the batches of a partition of __consumer_offsets, up to its high
// watermark.
func (r *runner) readOffsetsPartition(addr string, partition int32) (batches []kmsg.RecordBatch, err error) {
	for offset := int64(0); ; {
		fetched, err := r.fetchOffsetsPartition(addr, partition, offset)
		if err != nil {
			return nil, err
		}
		next := offset
		for _, b := range wholeBatches(fetched.RecordBatches) {
			batches = append(batches, b)
			next = b.FirstOffset + int64(b.LastOffsetDelta) + 1
		}
		if next == offset || next >= fetched.HighWatermark {
			return batches, nil
		}
		offset = next
	}
}

func (r *runner) fetchOffsetsPartition(addr string, partition int32, offset int64) (*kmsg.FetchResponseTopicPartition, error) {
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.FetchOffset, p.PartitionMaxBytes = partition, offset, 64<<20
	req := kmsg.NewPtrFetchRequest()
	req.Version = 12
	req.MaxWaitMillis, req.MinBytes, req.MaxBytes = 50, 1, 64<<20
	req.SessionID, req.SessionEpoch = 0, -1
	req.Topics = []kmsg.FetchRequestTopic{{Topic: offsetsTopic, Partitions: []kmsg.FetchRequestTopicPartition{p}}}
	resp, _, err := r.call("setup", addr, req, 15*time.Second)
	if err != nil {
		return nil, err
	}
	response := resp.(*kmsg.FetchResponse)
	if response.ErrorCode != 0 || len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return nil, fmt.Errorf("fetch of %s: error %d", offsetsTopic, response.ErrorCode)
	}
	fetched := &response.Topics[0].Partitions[0]
	if fetched.ErrorCode != 0 {
		return nil, fmt.Errorf("fetch of %s-%d: error %d", offsetsTopic, partition, fetched.ErrorCode)
	}
	return fetched, nil
}
