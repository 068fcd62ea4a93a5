package membership

import "github.com/fakekafka/fakekafka/internal/kafka/records"

// ClassicMember describes a member of the classic protocol while its group is converted.
type ClassicMember struct {
	ID                   string
	InstanceID           *string
	ClientID, ClientHost string
	RebalanceTimeoutMs   int32
	SessionTimeoutMs     int32
	Protocols            []records.ClassicProtocol
	Assignment           []byte
}

// Downgrade describes the classic group that replaces a consumer group.
type Downgrade struct {
	Group      string
	Generation int32
	// Members lists the leader first.
	Members []ClassicMember
	// Joining is the ID of the static member whose JoinGroup causes the downgrade, or "".
	Joining string
	// RebalanceCause is why the new group starts a rebalance at once, or "" if it does not.
	RebalanceCause string
}
