// Package transactions implements Kafka's transaction coordinator as a replayable state machine
// (KIP-98, KIP-360, KIP-890).
//
// This API is not stable, apart from the names that the docs or package fakekafka expose.
//
// To test code that uses Kafka, use package [github.com/fakekafka/fakekafka/fakekafka].
//
// A [Shard] holds the transactional IDs of one partition of __transaction_state. A request
// returns a result and effects: records for the log, and markers for the partitions of a
// transaction that ends. The driver writes the markers and calls [Shard.MarkersWritten] to
// complete the transaction.
//
// Durable state changes only by applying records, so replaying the log restores it and resends
// unfinished markers. The package has no goroutine, lock, socket or clock.
package transactions
