package decode

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// Batch is one partition of a Produce request.
type Batch struct {
	Ref
	Records []byte // as the client sent them, so they may be malformed
	NoAcks  bool   // the request has acks=0, and gets no response
}

// Batches returns the partitions of a Produce request.
func Batches(req kmsg.Request) (all []Batch) {
	if req, ok := req.(*kmsg.ProduceRequest); ok {
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				all = append(all, Batch{newRef(t.Topic, t.TopicID, p.Partition), p.Records, req.Acks == 0})
			}
		}
	}
	return all
}

// RecordCount returns the count in the batch's header, or 0 if the header is incomplete. It does not
// validate the count.
func (b Batch) RecordCount() uint32 {
	if len(b.Records) < headerSize {
		return 0
	}
	return uint32(partitionlog.Batch(b.Records).RecordCount())
}

// Write is one partition of a Produce response.
type Write struct {
	Result
	BaseOffset int64 // valid if Code is 0
}

// Writes returns all partitions of a Produce response, including the rejected ones.
func Writes(resp kmsg.Response) (all []Write) {
	if resp, ok := resp.(*kmsg.ProduceResponse); ok {
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				result := Result{newRef(t.Topic, t.TopicID, p.Partition), p.ErrorCode}
				all = append(all, Write{result, p.BaseOffset})
			}
		}
	}
	return all
}
