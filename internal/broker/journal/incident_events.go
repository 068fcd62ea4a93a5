package journal

import "github.com/fakekafka/fakekafka/groups"

// Kinds of event about replicas and the set of brokers.
const (
	EventReplica       groups.EventKind = "replica"
	EventTruncated     groups.EventKind = "log truncated"
	EventBrokerRemoved groups.EventKind = "broker removed"
)
