// Package partitionlog implements one partition's log as in Apache Kafka 4.3.1: segments of
// record batches, producer state, aborted transactions, leader epochs and the time index.
//
// A [Log] has no goroutine, lock, clock or global state. The caller serializes access and passes
// the time in Unix milliseconds. Batches are validated once and stored as received. Stored bytes
// never change, so slices from [Log.Read] and [Log.Batches] stay valid after the caller releases
// its lock.
package partitionlog
