package wire

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ShareFetchResponse is a successful ShareFetch response whose records stay in the logs.
type ShareFetchResponse struct {
	// Head has all fields except the partitions' Records.
	Head kmsg.ShareFetchResponse
	// Records has the batches of each partition of Head, in order.
	Records [][][]byte
}

// Message returns the response as kmsg's struct, with a copy of the records.
func (r *ShareFetchResponse) Message() *kmsg.ShareFetchResponse {
	m, records := r.Head, r.Records
	m.Topics = slices.Clone(m.Topics)
	for i := range m.Topics {
		t := &m.Topics[i]
		t.Partitions = slices.Clone(t.Partitions)
		for j := range t.Partitions {
			t.Partitions[j].Records, records = bytes.Join(records[0], nil), records[1:]
		}
	}
	return &m
}

// RecordBytes returns the size of all records.
func (r *ShareFetchResponse) RecordBytes() (n int) {
	for _, batches := range r.Records {
		n += totalSize(batches)
	}
	return n
}

func totalSize(parts [][]byte) (n int) {
	for _, b := range parts {
		n += len(b)
	}
	return n
}

// Encode returns the frame of version 1 or 2, as slices to be written in order.
func (r *ShareFetchResponse) Encode(correlationID int32) (parts [][]byte) {
	h, records := &r.Head, r.Records
	dst := appendResponseHeader(make([]byte, 4, 128+64*len(records)), correlationID, ShareFetch, h.Version)
	dst = appendError(appendInt32(dst, h.ThrottleMillis), h.ErrorCode, h.ErrorMessage)
	dst = appendLength(appendInt32(dst, h.AcquisitionLockTimeoutMillis), len(h.Topics), true)
	for _, t := range h.Topics {
		dst = appendLength(append(dst, t.TopicID[:]...), len(t.Partitions), true)
		for _, p := range t.Partitions {
			dst = appendError(appendInt32(dst, p.Partition), p.ErrorCode, p.ErrorMessage)
			dst = appendError(dst, p.AcknowledgeErrorCode, p.AcknowledgeErrorMessage)
			dst = append(appendInt32(appendInt32(dst, p.CurrentLeader.LeaderID), p.CurrentLeader.LeaderEpoch), 0)
			if dst = appendLength(dst, totalSize(records[0]), true); len(records[0]) > 0 {
				parts, dst = append(append(parts, dst), records[0]...), dst[len(dst):]
			}
			records = records[1:]
			dst = appendLength(dst, len(p.AcquiredRecords), true)
			for _, a := range p.AcquiredRecords {
				dst = append(appendInt16(appendInt64(appendInt64(dst, a.FirstOffset), a.LastOffset), a.DeliveryCount), 0)
			}
			dst = append(dst, 0)
		}
		dst = append(dst, 0)
	}
	dst = appendLength(dst, len(h.NodeEndpoints), true)
	for _, n := range h.NodeEndpoints {
		dst = appendInt32(appendString(appendInt32(dst, n.NodeID), n.Host, true), n.Port)
		dst = append(appendNullableString(dst, n.Rack), 0)
	}
	parts = append(parts, append(dst, 0))
	binary.BigEndian.PutUint32(parts[0], uint32(totalSize(parts)-4))
	return parts
}

func appendError(dst []byte, code int16, message *string) []byte {
	return appendNullableString(appendInt16(dst, code), message)
}

func appendNullableString(dst []byte, s *string) []byte {
	if s == nil {
		return append(dst, 0)
	}
	return appendString(dst, *s, true)
}
