package decode

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Commit is an OffsetCommit or TxnOffsetCommit request.
type Commit struct {
	Group   string
	Offsets []Position
	// Transactional is set for a TxnOffsetCommit. Its offsets take effect when the producer with
	// ProducerID commits its transaction.
	Transactional bool
	ProducerID    int64
}

// CommitOf returns the commit that a request asks for; ok is false for other requests.
func CommitOf(req kmsg.Request) (c Commit, ok bool) {
	switch req := req.(type) {
	case *kmsg.OffsetCommitRequest:
		c = Commit{Group: req.Group}
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				c.Offsets = append(c.Offsets, Position{newRef(t.Topic, t.TopicID, p.Partition), p.Offset})
			}
		}
	case *kmsg.TxnOffsetCommitRequest:
		c = Commit{Group: req.Group, Transactional: true, ProducerID: req.ProducerID}
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				c.Offsets = append(c.Offsets, Position{newRef(t.Topic, t.TopicID, p.Partition), p.Offset})
			}
		}
	default:
		return Commit{}, false
	}
	return c, true
}

// CommitResults returns the partitions of an OffsetCommit or TxnOffsetCommit response.
func CommitResults(resp kmsg.Response) (all []Result) {
	switch resp := resp.(type) {
	case *kmsg.OffsetCommitResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				all = append(all, Result{newRef(t.Topic, t.TopicID, p.Partition), p.ErrorCode})
			}
		}
	case *kmsg.TxnOffsetCommitResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				all = append(all, Result{newRef(t.Topic, t.TopicID, p.Partition), p.ErrorCode})
			}
		}
	}
	return all
}

// Accepted returns the offsets that the commit's response lists without an error.
func (c Commit) Accepted(resp kmsg.Response) []Position {
	accepted := map[Partition]bool{}
	for _, r := range CommitResults(resp) {
		accepted[r.Partition] = r.Code == 0
	}
	return slices.DeleteFunc(slices.Clone(c.Offsets), func(p Position) bool { return !accepted[p.Partition] })
}
