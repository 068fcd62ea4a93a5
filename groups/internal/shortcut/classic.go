package shortcut

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// This file has the shortcuts for members that use the classic protocol.

// ClassicFacts describes a classic member. A member of a consumer group sets only Static.
type ClassicFacts struct {
	Static bool
	// GroupProtocol is the protocol that the group has chosen.
	GroupProtocol string
	Protocols     []records.ClassicProtocol
	Assignment    []byte
}

// kafkaStreamsProtocol is the protocol name of Kafka Streams in a classic group.
const kafkaStreamsProtocol = "stream"

// ClosesSilently reports whether a closing client waits for its heartbeat response without sending
// anything that would end a long poll. Static Java consumers and Kafka Streams do, because they
// send no LeaveGroup. So does kafka-go, which is reported only if it has partitions.
func ClosesSilently(c model.Client, m ClassicFacts) bool {
	if c.Software == "" {
		if !looksLikeKafkaGo(m.Protocols) {
			return false
		}
		assigned, _ := subscription.AssignedPartitions(m.Assignment)
		return len(assigned) > 0
	}
	return clientprofile.Of(c.Software) == clientprofile.Java && (m.Static || m.GroupProtocol == kafkaStreamsProtocol)
}

// ClassicPollLimit returns how long a Heartbeat may be long-polled. A result of zero or less means
// that it gets its response at once.
func (t *Tracker) ClassicPollLimit(c model.Command, session time.Duration, m ClassicFacts) time.Duration {
	if !t.LongPollClassicHeartbeat || c.Ticket == 0 {
		return 0
	}
	limit := clientprofile.Of(c.Client.Software).ClassicHold(session)
	if limit <= 0 || ClosesSilently(c.Client, m) {
		return 0
	}
	return limit
}

// NoteHeartbeat records the arrival of a Heartbeat request.
func (m *Member) NoteHeartbeat(now time.Time) { m.heartbeatAt = now }

// NoteAssignment records a SyncGroup response with an assignment.
func (m *Member) NoteAssignment(now time.Time) { m.assignedAt = now }

// librdkafkaAssignTime is how long librdkafka gets to pass an assignment to the application. It
// ignores REBALANCE_IN_PROGRESS during that time, and its next heartbeat is a whole interval later.
const librdkafkaAssignTime = 100 * time.Millisecond

// NoticeDelay returns how much longer the member would ignore a notice of a rebalance. A result of
// zero or less means that it can be notified now.
func (t *Tracker) NoticeDelay(m *Member) time.Duration {
	if !t.DelayRebalanceNotice || m.assignedAt.IsZero() || !isLibrdkafka(m.software) {
		return 0
	}
	return librdkafkaAssignTime - t.ctx.Now.Sub(m.assignedAt)
}

// NotifyOfRebalance resumes the member's long poll as soon as the client would act on it.
func (t *Tracker) NotifyOfRebalance(m *Member) {
	if d := t.NoticeDelay(m); d > 0 && m.poll != nil {
		t.ctx.Start(&m.poll.timer, d)
		return
	}
	t.Release(m)
}

// SecondRoundWait is how long responses wait for the members that must revoke partitions to rejoin.
const SecondRoundWait = time.Second

// JoinsRarely reports whether the client joins at most once a second, unless it has just revoked
// partitions. librdkafka does. If it got its JoinGroup response at once, it would be a second late
// for the second round of a cooperative rebalance.
func (m *Member) JoinsRarely() bool { return isLibrdkafka(m.software) }

// RejoinsSoonerByHeartbeat reports whether the member would rejoin later after a rejected SyncGroup
// than after its next heartbeat. librdkafka takes one or two seconds in the first case. It counts
// its heartbeat interval from the last heartbeat, across rebalances, and a new member sends one at
// once. This function assumes the default interval of 3 s.
func (m *Member) RejoinsSoonerByHeartbeat(now time.Time) bool {
	return isLibrdkafka(m.software) && (m.heartbeatAt.IsZero() || now.Sub(m.heartbeatAt) > 1500*time.Millisecond)
}

// RejoinsSlowly reports whether a second generation would cost the member more than the initial
// delay does.
func (m *Member) RejoinsSlowly() bool { return !m.shortTimers || m.JoinsRarely() }
