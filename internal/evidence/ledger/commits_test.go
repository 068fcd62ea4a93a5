package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
)

func TestCommitOfAMovedPartitionNamesKafkaGo(t *testing.T) {
	for _, kafkaGo := range []bool{false, true} {
		w := newWorld()
		old := w.join("g", "old", "a")
		old.from.Origin.(*Origin).LikeKafkaGo = kafkaGo
		w.dial("a").fetch(0, 10)
		old.rejoin()
		w.join("g", "next", "b")
		old.commit(3)
		all := old.UnsafeCommits()
		requireFinding(t, all, "committed orders-0 at offset 3 while b (next) owned it")
		if kafkaGo {
			require.Contains(t, all[0].Text, "kafka-go")
		} else {
			require.NotContains(t, all[0].Text, "kafka-go")
		}
	}
}

func TestCommitOfAPartitionThatWasNeverOwnedDoesNotNameKafkaGo(t *testing.T) {
	m, _ := fetchedFrom(0)
	other := &testMember{w: m.w, Group: m.Group, member: "other", client: "b", from: &ownership.Sender{
		Classic: true, Origin: &Origin{LikeKafkaGo: true},
	}}
	other.emit(groups.EventJoined, 0)
	other.commit(3)
	requireFinding(t, m.UnsafeCommits(), "owned it")
	require.NotContains(t, m.UnsafeCommits()[0].Text, "kafka-go")
}
