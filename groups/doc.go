// Package groups implements Kafka's group coordinator as a replayable state machine. It covers
// classic groups, consumer groups (KIP-848), share groups (KIP-932), streams groups (KIP-1071)
// and committed offsets.
//
// A [Shard] holds the groups of one partition of __consumer_offsets:
//
//	(state, command, now) -> (records, replies, events), deadline
//
// Durable state changes only by applying records, so replaying the log restores it. The package
// has no goroutine, lock, socket or clock.
//
// # Driving a shard
//
// Load a new shard with [Shard.Replay] and [Shard.ReplayMarker], then call [Shard.Loaded]. Pass
// each request to [Shard.Handle], call [Shard.Flush] after each turn of requests, and call
// [Shard.Tick] at [Shard.Deadline]. Each call returns [Effects]. A request without a reply is
// waiting, and a later call returns its reply. Call [Shard.Unload] when the coordinator moves.
//
// # Layout
//
//	shard.go, log.go, timers.go                lifecycle, records and deadlines
//	group.go, group_type.go                    one group ID, and the interface of group types
//	classic_*.go, consumer_*.go, conversion.go the two protocols and migration between them
//	share_*.go, streams_*.go, roster*.go       two more protocols and their common membership
//	offsets_*.go, groups_admin.go              requests for groups of any type
//	state.go, steer.go, hold.go, expect.go     inspection and controls for tests
//	prompt.go, consumer_turn.go                held heartbeats, which speed up rebalances
//	internal/                                  parts that do not depend on a Shard
package groups
