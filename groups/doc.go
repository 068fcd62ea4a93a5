// Package groups is Kafka's group coordinator as a replayable state machine: classic groups,
// consumer groups (KIP-848) and committed offsets.
//
// A [Shard] is one partition of __consumer_offsets and holds the groups that hash to it. A request is a
// command; handling it answers records, replies, events and a deadline:
//
//	(state, command, now) -> (records, replies, events), deadline
//
// Durable state changes only by applying records, so a restart that replays the log stands where the
// live shard stood. The package has no goroutine, lock, socket or clock of its own; package
// internal/broker drives it from its control loop.
//
// # Driving a shard
//
// A new shard is fed its log ([Shard.Replay], [Shard.ReplayMarker]), then [Shard.Loaded] starts the timers. From then on
// every request goes to [Shard.Handle], [Shard.Flush] ends a turn in which requests were handled, and [Shard.Tick] is due at
// [Shard.Deadline]. Each call answers [Effects]: write the batches, send the replies, publish the events, in this order; then
// [Shard.Recycle] may have their memory again. A
// request without a reply waits, for other members or for news; its reply comes with the effects of a later call.
// [Shard.Unload] ends the shard's life when the coordinator moves away.
//
// # Layout
//
//   - shard.go, log.go, timers.go: a shard's lifecycle, records and deadlines.
//   - group.go, group_type.go: the state under one group ID, and the interface of group types.
//   - classic_*.go, consumer_*.go, conversion.go: the two protocols and migration between them.
//   - offsets_*.go, groups_admin.go: requests for groups of any type.
//   - state.go, steer.go, hold.go, expect.go: inspection and controls for tests.
//   - prompt.go, consumer_turn.go, rejoin_signs.go: held heartbeats, which speed up rebalances.
//
// The packages in internal/ do not depend on a Shard: reconcile (one KIP-848 member's next step),
// subscription (decoding and regular expressions), offsetstore, timerheap, clientprofile
// (per-library hold limits) and javaorder (Java's iteration orders, where clients can see them).
package groups
