// Package groups implements Kafka's group coordinator as a replayable state machine. It covers
// classic groups, consumer groups (KIP-848), share groups (KIP-932), streams groups (KIP-1071)
// and committed offsets.
//
// This API is not stable, apart from the names that the docs or package fakekafka expose.
//
// A test uses package fakekafka, and needs only [Event] and [State] from here.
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
// The driver is the broker code that calls a shard. It loads a new shard with [Shard.Replay] and
// [Shard.ReplayMarker], and then calls [Shard.Loaded]. It passes each request to [Shard.Handle], and
// calls [Shard.Tick] at [Shard.Deadline]. A turn is the set of requests that are ready at the same
// time, and the driver calls [Shard.Flush] after each. It calls [Shard.Unload] when the coordinator
// moves.
//
// After the replay, each of these calls is one step and returns its [Effects]. A request without a
// reply is waiting, and a later step returns its reply.
//
// # Layout
//
// This package routes requests and records to the packages in its internal folder. None of them
// knows the Shard.
//
//	classic, consumer, share, streams  one protocol each
//	migration                          conversion between classic and consumer groups
//	roster                             the membership of share and streams groups
//	offsets                            commit, fetch, deletion and expiry
//	shortcut                           what makes rebalances faster than Kafka's
//	control                            holds, expected members and fences, for tests
//	directory                          the group and the offsets of each group ID
//	effects                            the time, timers, records, responses and events of a step
//	membership, names                  definitions and helpers that the protocols share
package groups
