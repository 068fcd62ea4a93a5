// Package members is the state machine for the clients of groups. Package groups knows members.
// This package knows the clients behind them: which are present, which may enter a group in
// lockstep, and which have yet to notice a control. Lockstep, FastForward and the waits read it.
//
// A [Group] has one record for each membership. Requests, responses, the shard's events and the
// test's calls move a membership through the phases
//
//	waiting ─► entering ─► joined ─► removed
//
// The shard may reject a join, so only its event creates a joined record, with or without lockstep.
// A client that returns begins a new membership. In each phase, [Status] says what the client will do
// without the test's help.
//
// In lockstep, a join begins in waiting. The client is entering once the test asks for a size and
// nothing is pending. It is joined once all admitted clients have a join waiting. A member that is
// evicted, is fenced or expires is removed. A record is forgotten when its member leaves, when its
// client stops asking to join, or when the client ID of a removed member joins again.
//
// The status decides how the test's calls treat a client:
//
//	Status        FastForward                        Waits and admissions
//	Active        renews its session, and waits for  wait until it has noticed a control
//	              an overdue heartbeat or a rejoin
//	Passive       renews its session                 do not wait for it
//	Reconnecting  waits for it                       wait until it has noticed a control
//	Silent        lets its session expire            neither wait for it nor admit it
//	Gone                                             forget it
//
// A client knows its process, so an instance with several members is admitted and stopped as one.
//
// A static member can outlive its client. [Presence] is the only definition of that state.
// Ownership, admissions, waits and FastForward read it.
//
// The package has no goroutine, lock, socket or clock. A parameter named wall is the wall-clock
// time, because clients do not follow the broker's clock.
//
//	client.go       what the coordinator reports about a client
//	record.go       the phases and statuses
//	limits.go       how long a client may take for its next step
//	group.go        the transitions that requests, responses and events cause
//	connections.go  the other connections of a member
//	reconnect.go    which members are expected on a new connection
//	rejoins.go      which members are expected to join again
//	absence.go      which static members have no running client
//	newcomer.go     the client that has asked to join last
//	lockstep.go     the test's side of lockstep
//	waiting.go      what a client sees while lockstep keeps it out
//	order.go        which of the waiting clients enter next
//	admission.go    when and how they enter
//	static_joins.go the order in which static members join again
//	leaves.go       how the members of a stopping process leave together
//	expectation.go  the limit of ExpectMembers under a manual clock
//	pending.go      why a group is about to change
//	pace.go         when a member's next heartbeat is due
//	skip.go         what happens to sessions when time is skipped
//	races.go        the changes whose order a test has left open
package members
