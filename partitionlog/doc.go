// Package partitionlog implements the log of one partition as in Apache Kafka 4.3.1: segments of
// record batches, producer state, aborted transactions, leader epochs, retention and compaction.
//
// This API is not stable, apart from the names that the docs or package fakekafka expose.
//
// To test code that uses Kafka, use package [github.com/fakekafka/fakekafka/fakekafka].
//
// # Invariants
//
//   - A [Log] has no goroutine, lock, clock or global state. The caller serializes access and
//     passes the time in Unix milliseconds.
//   - A batch is validated once, when it is appended. Its records are stored as received unless
//     compression.type names a different codec.
//   - Stored bytes never change, so slices from [Log.Read] and [Log.Batches] stay valid after the
//     caller releases its lock. Compaction and truncation build new segments.
//   - A log always has at least one segment, and only the last (active) one receives appends.
//   - The last stable offset never exceeds the high watermark, which never exceeds the log end
//     offset. All replicas share one Log, so the high watermark equals the log end offset unless
//     the caller holds it back.
//
// # LZ4
//
// The package reads LZ4 frames itself, and uses the library only for their blocks. Kafka accepts a
// frame with a wrong content checksum or size, or with bytes after it, so a stored batch can have
// those. lz4.Reader rejects all three. It also copies each block, and takes three times as long for
// a batch of 1 KiB.
//
// # KIPs
//
// The package implements the log's part of these proposals:
//
//   - Record batches, idempotent producers and transactions: KIP-98 and KIP-890
//   - Timestamps and offset lookups: KIP-32, KIP-33, KIP-207, KIP-734 and KIP-937
//   - Leader epochs and truncation detection: KIP-101, KIP-279, KIP-320 and KIP-595
//   - Compression and per-record errors: KIP-110, KIP-390 and KIP-467
//   - DeleteRecords and compaction: KIP-107, KIP-354 and KIP-534
//   - The high watermark below min.insync.replicas: KIP-966
package partitionlog
