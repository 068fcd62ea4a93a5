package shortcut

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
)

// This file has the shortcuts for members that use the consumer protocol.

// ConsumerPollLimit returns how long a ConsumerGroupHeartbeat may be long-polled in a group of this
// size. A result of zero or less means that it gets its response at once. pendingOffsets reports
// whether the group has offsets of an open transaction.
func ConsumerPollLimit(c model.Client, members int, session time.Duration, pendingOffsets bool) time.Duration {
	if pendingOffsets && HeartbeatsInTransaction(c) {
		return 0
	}
	return min(clientprofile.Of(c.Software).ConsumerHold(settledInterval(c, members)), session/3)
}

// HeartbeatsInTransaction reports whether the client sends a heartbeat after its TxnOffsetCommit,
// and waits for the response before it ends the transaction. franz-go does, to confirm that it is
// still a member.
func HeartbeatsInTransaction(c model.Client) bool {
	return clientprofile.Of(c.Software) == clientprofile.FranzGo
}

// NoteResponse records a successful response to the member's heartbeat.
func (m *Member) NoteResponse(c model.Client, hasAssignment bool) {
	m.assignedOn = 0
	if hasAssignment {
		m.assignedOn = c.Connection
	}
}

// AssignmentLost reports whether the member's last assignment must be sent again, because its next
// heartbeat has arrived on another connection. Kafka relies on the client to request its whole
// assignment after an error. librdkafka does not do that after a timeout, which is 1 s with the
// short interval and 5 s with Kafka's. It would then never revoke its partitions.
func (t *Tracker) AssignmentLost(m *Member, c model.Client) bool {
	return t.ResendLostAssignment && m.assignedOn != 0 && c.Connection != 0 && c.Connection != m.assignedOn
}

// HasRandomID reports whether the member's ID differs from run to run. That is so for client
// libraries. Scripted members and hand-written requests send no software name and choose their IDs.
func (m *Member) HasRandomID() bool { return m.software != "" }
