// Package fetchsession implements incremental fetch sessions (KIP-227) as in Apache Kafka 4.3.1.
// The broker caches a client's partition list, so that requests and responses contain only
// changes.
//
// A [Session] holds one client's partitions, called members, in response order. A cache consists
// of eight [Shard] values. [ShardForTurn] selects the shard for a new session, and [ShardOf]
// finds the shard of an ID.
//
// The package has no lock, goroutine or clock. The caller keeps a lock per shard and per session,
// and takes them in that order.
//
// # Handling a request
//
// [KindOf] classifies a request. For Sessionless and Full, close the named session with
// [Shard.Close] and read all partitions. For Full, then call [Shard.Open]; if it returns nil,
// respond with session ID 0.
//
// For Incremental, call [Shard.Use], read the members of [Session.Due] in order, and pass each
// result to [Session.Answer].
//
// # Reading only changes
//
// Kafka reads every member in every fetch. This package reads a member only if a request names
// it, [Session.Touch] was called, or its last response had unacknowledged records, an error or a
// preferred replica. Responses have the same order as Kafka's, and the cost of an empty fetch
// does not depend on the number of members.
package fetchsession
