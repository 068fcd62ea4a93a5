// Package coordinator runs the group and transaction state machines on the control loop and stores
// their records in the internal topics.
//
// [Groups] serves requests. It drives the shards of package groups, and reports each request, response
// and event to package members. [Controls] and [Skipper] are above it, and serve the test.
//
// Groups carries out the effects that package members returns, such as "dispatch this join" or
// "reject it with this code". The test's calls take these paths:
//   - [Controls.Evict] steps the shard. Package members sees the event and marks the member as
//     removed.
//   - [Controls.Lockstep] sets a control. Package members then keeps joins from the shard, and
//     admits them at the end of a turn. The admitted joins reach the shard within that turn.
//   - With LeaveTogether, package members defers the leaves of a stopping process. Groups responds
//     to each at once, and passes all of them to the shard in one turn.
//   - [Groups.StopBegan] lists a process as stopping. At the end of each turn, releaseStopping
//     frees its joins from an unmet ExpectMembers.
//   - [Controls.Await] registers the size that the test waits for, and evaluates a condition of
//     package progress after each turn. That condition only reads. It uses the same Pending as an
//     admission.
//
// Lockstep acts in front of a group, with two exceptions in the protocols' shortcuts.go. In
// lockstep, the classic protocol accepts a late SyncGroup, and KIP-848 orders its members by name.
//
// Holds, expectations, fences and lockstep are in one groupcontrol.Store that all shards read. A
// coordinator that moves therefore saves and restores none of them.
//
// [Groups.Awaited] distinguishes a killed client from one that may reconnect. The diagnosis of a
// wait, the chart and FastRestart share that rule.
//
// A test does not expect the guests that a fault search adds to a group, so this package and the
// journal hide them. Assertions allow for guests only through fakekafka/group_guests.go.
package coordinator
