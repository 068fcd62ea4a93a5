package ledger

import (
	"encoding/binary"
	"hash/fnv"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
)

// This file recognizes a commit that librdkafka sends again after a coordinator's error. A newer
// commit can succeed in between, so the old one moves the offset backwards until the client's next
// commit restores it. The application can neither see nor prevent that.

// CommitID identifies the member and all offsets of an OffsetCommit request.
type CommitID uint64

// IdentifyCommit returns the ID of a request. Any goroutine may call it.
func IdentifyCommit(req *kmsg.OffsetCommitRequest) CommitID {
	appendName := func(b []byte, name string) []byte {
		return append(binary.AppendUvarint(b, uint64(len(name))), name...)
	}
	b := appendName(nil, req.MemberID)
	for _, t := range req.Topics {
		b = append(appendName(b, t.Topic), t.TopicID[:]...)
		b = binary.AppendUvarint(b, uint64(len(t.Partitions)))
		for _, p := range t.Partitions {
			b = binary.AppendVarint(binary.AppendVarint(b, int64(p.Partition)), p.Offset)
		}
	}
	hash := fnv.New64a()
	hash.Write(b)
	return CommitID(hash.Sum64())
}

// rejectedCommits has a group's commits that their clients may send again. One can arrive several
// times, because the client also queues equal commits while it looks for the coordinator.
type rejectedCommits struct {
	ids []CommitID // oldest first
	// repeater is the member of the latest OffsetCommit request if that is among ids, otherwise "".
	repeater string
}

// CommitRejected records that a commit has failed with a coordinator's error, and that its client
// repeats such commits by itself.
func (g *Group) CommitRejected(id CommitID) {
	r := &g.rejected
	if slices.Contains(r.ids, id) {
		return
	}
	if len(r.ids) == maxRejectedCommits {
		r.ids = r.ids[1:]
	}
	r.ids = append(r.ids, id)
}

// CommitRequested must be called before the events of an OffsetCommit request are applied.
func (g *Group) CommitRequested(req *kmsg.OffsetCommitRequest) {
	r := &g.rejected
	r.repeater = ""
	if len(r.ids) > 0 && slices.Contains(r.ids, IdentifyCommit(req)) {
		r.repeater = req.MemberID
	}
}

// isRepeatedBy reports whether an event belongs to a request that repeats a rejected one.
func (r *rejectedCommits) isRepeatedBy(e *model.Event) bool {
	return e.Kind == model.EventCommitted && r.repeater != "" && e.Member == r.repeater
}

// dropRestored forgets the repeated commits whose effect a commit of offset undoes.
func (a *account) dropRestored(offset int64) {
	a.undecided = slices.DeleteFunc(a.undecided, func(c *commit) bool {
		return c.restoredBy > 0 && offset >= c.restoredBy
	})
}
