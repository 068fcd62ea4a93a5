package model

import "time"

// EventKind is the type of an Event.
type EventKind string

// Event is one line of a group's history. Fields that do not apply are zero.
type Event struct {
	At         time.Time
	Group      string
	Kind       EventKind
	Member     string // member ID
	ClientID   string // the member's current client, or the sender of the request
	InstanceID string
	// Replaces is the previous member ID of a static member that returned.
	Replaces string
	Epoch    int32 // generation of a classic group, group or member epoch of a consumer group
	// Cause is a readable reason, such as "session timeout of 45s passed".
	Cause string
	// Partitions lists the affected partitions by topic. For an assignment it lists all that the
	// member owns. For a classic rejoin it lists those that the member claims. In a cluster's
	// history, the event that removes a member lists those that it lost.
	Partitions map[string][]int32
	// Offset is the committed offset. Partitions then lists one partition.
	Offset int64
}

// The kinds of events.
const (
	EventJoined           EventKind = "joined"             // a new member is in the group
	EventRejoined         EventKind = "rejoined"           // a known member joined again
	EventMemberIDGiven    EventKind = "member id given"    // the response was MEMBER_ID_REQUIRED; the ID is pending
	EventLeft             EventKind = "left"               // by LeaveGroup or a leaving heartbeat
	EventExpired          EventKind = "expired"            // session, rebalance or sync timeout
	EventEvicted          EventKind = "evicted"            // by the test
	EventReplaced         EventKind = "replaced"           // a static member returned with a new member ID
	EventFenced           EventKind = "fenced"             // the response was FENCED_INSTANCE_ID or FENCED_MEMBER_EPOCH
	EventRefused          EventKind = "refused"            // rejected for a reason that the response does not include
	EventRebalance        EventKind = "rebalance"          // a classic rebalance began
	EventGeneration       EventKind = "generation"         // a classic generation began
	EventToldToRebalance  EventKind = "told to rebalance"  // the response was REBALANCE_IN_PROGRESS
	EventSynced           EventKind = "synced"             // the member asked for its assignment
	EventAssigned         EventKind = "assigned"           // the member received its assignment
	EventToldToRevoke     EventKind = "told to revoke"     // the member was asked to revoke partitions
	EventRevoked          EventKind = "revoked"            // the member revoked partitions and stays in the group
	EventStable           EventKind = "stable"             // every member has its target assignment
	EventEmpty            EventKind = "empty"              // the last member has left or was removed
	EventEpoch            EventKind = "epoch"              // a consumer group's epoch was incremented
	EventTarget           EventKind = "target"             // the server-side assignor has run
	EventCommitted        EventKind = "committed"          // an offset was committed
	EventOffsetsPending   EventKind = "offsets pending"    // offsets wait for their transaction to end
	EventOffsetsAborted   EventKind = "offsets aborted"    // the transaction was aborted
	EventOffsetsDeleted   EventKind = "offsets deleted"    // by OffsetDelete, or with their topic
	EventOffsetsExpired   EventKind = "offsets expired"    // by retention
	EventGroupCreated     EventKind = "group created"      // by the first request that needs it
	EventGroupDeleted     EventKind = "group deleted"      // by DeleteGroups or by expiry
	EventConverted        EventKind = "converted"          // from one protocol to the other
	EventLoaded           EventKind = "loaded"             // by a coordinator that took over
	EventUnloaded         EventKind = "unloaded"           // the coordinator moved away
	EventHeld             EventKind = "held"               // the group is blocked at a held step
	EventReleased         EventKind = "released"           // a step was released
	EventExpectationMet   EventKind = "expectation met"    // all expected members have joined
	EventExpectationLimit EventKind = "expectation missed" // ExpectMembers timed out
)
