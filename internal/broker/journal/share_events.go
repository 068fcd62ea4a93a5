package journal

import "github.com/fakekafka/fakekafka/groups"

// Kinds of events about the records of share groups.
const (
	EventRecordsReleased groups.EventKind = "records released"
	EventRecordsArchived groups.EventKind = "records archived"
	EventStartOffsetSet  groups.EventKind = "start offset set"
)
