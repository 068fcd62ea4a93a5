package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups/model"
)

// deleteAfterCommit commits offset 4 and deletes the group, after these events.
func (w *world) deleteAfterCommit(events ...model.EventKind) {
	m := w.join("g", "m", "c")
	w.dial("c").fetch(0, 4).close()
	m.commit(4)
	m.emit(model.EventLeft, 0)
	for _, kind := range append(events, model.EventGroupDeleted) {
		m.emit(kind, 0)
	}
}

func TestDeletedGroupStartsAnew(t *testing.T) {
	w := newWorld()
	w.deleteAfterCommit()
	m := w.join("g", "m2", "c")
	w.dial("c").fetch(2, 4)
	requireFinding(t, m.Skipped(), "never sent offsets 0-1, and the committed offset 4 was deleted with the group")
	requireFinding(t, m.Resent(), "the committed offset 4 was deleted with the group, so orders-0 was read again from offset 2")
}

func TestExpiredOffsetCoversNoLostRecord(t *testing.T) {
	w := newWorld()
	w.deleteAfterCommit(model.EventOffsetsExpired)
	w.p.Truncate(3)
	m := w.join("g", "m2", "c")
	w.dial("c").fetch(4, 4)
	requireFinding(t, m.Skipped(), "never sent offset 3,")
}

func TestExpiredOffsetCoversNothingInANewTopic(t *testing.T) {
	w := newWorld()
	w.deleteAfterCommit(model.EventOffsetsExpired)
	w.p = &Partition{}
	m := w.join("g", "m2", "c")
	w.dial("c").fetch(4, 4)
	requireFinding(t, m.Skipped(), "never sent offsets 0-3, and nothing was committed")
}

func TestReconnectIsNotExplainedAsAHandover(t *testing.T) {
	w := newWorld()
	m := w.join("g", "m", "c")
	m.rebalanceEagerly()
	w.dial("c").fetch(0, 4).close()
	w.dial("c").fetch(0, 4)
	require.Empty(t, m.Resent())
}
