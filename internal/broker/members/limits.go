package members

import "time"

// slowestClientStep exceeds the longest default heartbeat interval or backoff of any client, which is
// 5 s. Each limit below allows for one such step, for a purpose of its own.
const slowestClientStep = 6 * time.Second

const (
	// retryLimit is how long a client that lockstep keeps out may take to send its next join. It is
	// Gone after that.
	retryLimit = slowestClientStep
	// activeSecondJoinLimit replaces SecondJoinLimit for an Active client. Admitted clients wait for it
	// until it is Gone, so this must not be less than retryLimit.
	activeSecondJoinLimit = retryLimit
	// backoffAllowance is how much longer a join is held while its admission waits for another
	// client's backoff.
	backoffAllowance = slowestClientStep
	// ReconnectLimit is how long a member that has lost its connection counts as Reconnecting.
	ReconnectLimit = slowestClientStep
	// SlowReconnectLimit replaces it for two clients, if the broker has closed the connection. kafka-go
	// notices that within 3 s, and then lets its fetch of up to 10 s end. After a kill, franz-go under
	// KIP-848 may wait 5 s for metadata, and back off for as long.
	SlowReconnectLimit = 15 * time.Second
	// returnLimit is how long a removed client may take to ask to join again.
	returnLimit = slowestClientStep
	// staticJoinLimit is how long the join of a static member waits for those of others, which may have
	// yet to send a heartbeat and to back off.
	staticJoinLimit = 2 * slowestClientStep
	// noticeLimit is how long a default wait continues for a client that has yet to notice a control.
	noticeLimit = slowestClientStep
	// overdueLimit is how long a default wait continues for a member whose heartbeat is overdue.
	overdueLimit = slowestClientStep
	// lockstepStallAllowance replaces stallAllowance when the expiries of a group in lockstep are
	// aligned. Its test wants one result even from a starved process.
	lockstepStallAllowance = slowestClientStep
)
