package coordinator

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// recordOldEpochs passes to the ledger which offsets a request commits with an earlier leader epoch
// than their partition's. The events of a commit have no epoch. It ignores other requests.
func (co *Groups) recordOldEpochs(body kmsg.Request) {
	m := co.Meta.Load()
	note := func(group, topic string, index, epoch int32, offset int64) {
		if p := m.Partition(topic, index); p == nil || epoch >= p.State.Load().Epoch {
			epoch = -1 // it still replaces an earlier commit of the same offset
		}
		if g, exists := co.ledger.Group(group); exists {
			g.NoteCommitEpoch(ledger.TopicPartition{Topic: topic, Partition: index}, offset, epoch)
		}
	}
	switch req := body.(type) {
	case *kmsg.OffsetCommitRequest:
		for _, t := range req.Topics {
			name := t.Topic
			if known := m.TopicByID(t.TopicID); known != nil {
				name = known.Name
			}
			for _, p := range t.Partitions {
				note(req.Group, name, p.Partition, p.LeaderEpoch, p.Offset)
			}
		}
	case *kmsg.TxnOffsetCommitRequest:
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				note(req.Group, t.Topic, p.Partition, p.LeaderEpoch, p.Offset)
			}
		}
	}
}
