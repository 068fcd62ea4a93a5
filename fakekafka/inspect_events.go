package fakekafka

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
)

// Kinds of [Event] that come from the cluster. Package [groups] declares the coordinator's kinds.
const (
	EventFault         = journal.EventFault         // a fault rule acted on a request
	EventPaused        = journal.EventPaused        // a client was paused or isolated
	EventResumed       = journal.EventResumed       // a pause or an isolation ended
	EventBrokerStopped = journal.EventBrokerStopped // by Stop or Kill
	EventBrokerStarted = journal.EventBrokerStarted // by Start
	EventLeaderMoved   = journal.EventLeaderMoved   // a partition has a new leader
	EventTimeMoved     = journal.EventTimeMoved     // by FastForward
	EventSkipped       = journal.EventSkipped       // a member skipped records

	EventRecordsReleased = journal.EventRecordsReleased // a share group will deliver records again
	EventRecordsArchived = journal.EventRecordsArchived // a share group gave up on records
	EventDeadLetters     = journal.EventDeadLetters     // a share group wrote dead letters, or could not
	EventStartOffsetSet  = journal.EventStartOffsetSet  // by AlterShareGroupOffsets
)

// EventPage is a run of consecutive events. Events are numbered from 0 in the order they happened.
type EventPage struct {
	Events []Event
	// First is the number of Events[0]. It is greater than the number requested if the history
	// has dropped the events in between.
	First int64
	// Next is the number to request for the following page.
	Next int64
	// Total is the number of events so far. The reader has caught up when Next equals Total.
	Total int64
}

// Events returns up to limit events of all groups and of the cluster, starting at number from.
// The cost depends on the size of the page, so a tool can call it repeatedly to follow a cluster.
// In a scope, the page includes the events of other scopes.
func (k *Cluster) Events(from int64, limit int) EventPage {
	events, first, total := k.embedded().Journal.Events(from, limit)
	return EventPage{Events: events, First: first, Next: first + int64(len(events)), Total: total}
}

// StartedAt returns the brokers' time when the cluster started. Timelines count from it.
func (k *Cluster) StartedAt() time.Time { return k.embeddedNow().Journal.StartedAt() }
