// Package fetchsession implements incremental fetch sessions (KIP-227), including topic IDs
// (KIP-516), as in Apache Kafka 4.3.1. The broker caches a client's partition list, so that
// requests and responses contain only changes.
//
// This API is not stable, apart from the names that the docs or package fakekafka expose.
//
// To test code that uses Kafka, use package [github.com/fakekafka/fakekafka/fakekafka].
//
// A [Session] holds one client's partitions, called members, in response order. A broker's session
// cache consists of eight [Shard] values. [ShardForTurn] selects the shard for a new session, and
// [ShardOf] finds the shard of a session ID.
//
// # Invariants
//
//   - The package has no lock, goroutine or clock. The caller keeps a lock per shard and per
//     session, and takes them in that order.
//   - A session ID is positive and identifies its shard.
//   - A session accepts only its next epoch. A rejected request leaves the session unchanged.
//   - Responses list partitions in the same order as Kafka's.
//
// # Handling a request
//
// [KindOf] classifies a request. For Sessionless and Full, close the request's session with
// [Shard.Close] and read all partitions. For Full, then call [Shard.Open]; if it returns nil,
// respond with session ID 0.
//
// For Incremental, call [Shard.Use] and [Session.StartReading]. Then read the members of
// [Session.Due] in order, and pass each result to [Session.Answer].
//
// # Reading only changes
//
// Kafka reads every member in every fetch. With this package, the caller reads only the members
// that are due, so the cost of an empty fetch does not depend on the number of members. A member is
// due if:
//   - the request lists it, or has different [Reading] parameters than the previous one;
//   - the caller reported a change to its partition with [Session.Touch]; or
//   - its last [Result] had records, an error, a preferred replica or a diverging epoch. Records
//     that did not fit in the response count too.
package fetchsession
