package journal

import "github.com/fakekafka/fakekafka/groups"

// Kinds of events that the authorizer records.
const (
	EventDenied     groups.EventKind = "denied"
	EventACLCreated groups.EventKind = "ACL created"
	EventACLDeleted groups.EventKind = "ACL deleted"
)
