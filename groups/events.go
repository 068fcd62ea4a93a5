package groups

import (
	"fmt"
	"strings"
)

// Kinds of events, of both protocols.
const (
	EventJoined           EventKind = "joined"             // a new member is in the group
	EventRejoined         EventKind = "rejoined"           // a known member joined again
	EventMemberIDGiven    EventKind = "member id given"    // the response was MEMBER_ID_REQUIRED; the ID is pending
	EventLeft             EventKind = "left"               // by LeaveGroup or a leaving heartbeat
	EventExpired          EventKind = "expired"            // session, rebalance or sync timeout
	EventEvicted          EventKind = "evicted"            // by the test
	EventReplaced         EventKind = "replaced"           // a static member came back under a new member id
	EventFenced           EventKind = "fenced"             // the response was FENCED_INSTANCE_ID or FENCED_MEMBER_EPOCH
	EventRefused          EventKind = "refused"            // rejected for a reason that the response does not include
	EventRebalance        EventKind = "rebalance"          // a classic rebalance began
	EventGeneration       EventKind = "generation"         // a classic generation was made
	EventToldToRebalance  EventKind = "told to rebalance"  // the response was REBALANCE_IN_PROGRESS
	EventSynced           EventKind = "synced"             // the member asked for its assignment
	EventAssigned         EventKind = "assigned"           // the member received its assignment
	EventToldToRevoke     EventKind = "told to revoke"     // the member was asked to revoke partitions
	EventRevoked          EventKind = "revoked"            // the member gave up partitions and stays in the group
	EventStable           EventKind = "stable"             // every member has its target assignment
	EventEmpty            EventKind = "empty"              // the last member is gone
	EventEpoch            EventKind = "epoch"              // a consumer group's epoch was bumped
	EventTarget           EventKind = "target"             // the server-side assignor has run
	EventCommitted        EventKind = "committed"          // an offset was committed
	EventOffsetsPending   EventKind = "offsets pending"    // offsets wait for their transaction to end
	EventOffsetsAborted   EventKind = "offsets aborted"    // the transaction was aborted
	EventOffsetsDeleted   EventKind = "offsets deleted"    // by OffsetDelete, or with their topic
	EventOffsetsExpired   EventKind = "offsets expired"    // by retention
	EventGroupCreated     EventKind = "group created"      //
	EventGroupDeleted     EventKind = "group deleted"      // by DeleteGroups or the clean-up
	EventConverted        EventKind = "converted"          // from one protocol to the other
	EventLoaded           EventKind = "loaded"             // by a coordinator that took over
	EventUnloaded         EventKind = "unloaded"           // the coordinator moved away
	EventHeld             EventKind = "held"               // the group is blocked at a held step
	EventReleased         EventKind = "released"           // a step was released
	EventExpectationMet   EventKind = "expectation met"    // all expected members have joined
	EventExpectationLimit EventKind = "expectation missed" // ExpectMembers timed out
	EventUnknownClient    EventKind = "unknown client"     // its heartbeats are not held, so rebalances are slower
)

// cut is a name as a cause tells it, which is kept with the history: a client may make up one of 32 KiB. It ends with a whole character.
func cut(name string) string {
	const most = 255
	if len(name) <= most {
		return name
	}
	return strings.ToValidUTF8(name[:most], "") + "…"
}

// because gives an event its cause.
func (e Event) because(format string, args ...any) Event {
	e.Cause = fmt.Sprintf(format, args...)
	return e
}
