package decode

import "github.com/twmb/franz-go/pkg/kmsg"

// Range is a range of offsets in a share group's partition. It includes Last.
type Range struct {
	Ref
	First, Last int64
}

// Acquisition is a range of records that a member of a share group has acquired.
type Acquisition struct {
	Range
	DeliveryCount int16
}

// Acquisitions returns the acquired ranges of a ShareFetch response.
func Acquisitions(resp kmsg.Response) (all []Acquisition) {
	if resp, ok := resp.(*kmsg.ShareFetchResponse); ok {
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				for _, r := range p.AcquiredRecords {
					offsets := Range{ByID(t.TopicID, p.Partition), r.FirstOffset, r.LastOffset}
					all = append(all, Acquisition{offsets, r.DeliveryCount})
				}
			}
		}
	}
	return all
}

// Acknowledgements returns the ranges that a ShareAcknowledge or ShareFetch request acknowledges,
// whether it accepts, releases or rejects their records.
func Acknowledgements(req kmsg.Request) (all []Range) {
	switch req := req.(type) {
	case *kmsg.ShareAcknowledgeRequest:
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				for _, b := range p.AcknowledgementBatches {
					all = append(all, Range{ByID(t.TopicID, p.Partition), b.FirstOffset, b.LastOffset})
				}
			}
		}
	case *kmsg.ShareFetchRequest:
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				for _, b := range p.AcknowledgementBatches {
					all = append(all, Range{ByID(t.TopicID, p.Partition), b.FirstOffset, b.LastOffset})
				}
			}
		}
	}
	return all
}
