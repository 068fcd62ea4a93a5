// Package sharepartition implements record acquisition for share groups (KIP-932).
//
// This API is not stable, apart from the names that the docs or package fakekafka expose.
//
// A [Partition] is the state of one share group on one topic partition. It keeps a window of
// offsets that begins at the start offset. Each offset in the window moves through these states:
//
//	             Acquire               accept
//	Available ────────────► Acquired ────────────► Acknowledged
//	    ▲                    │    │
//	    └────────────────────┘    └──────────────► Archived
//	     release, lock expiry       reject, delivery limit
//
// In a group with a dead-letter topic (KIP-1191), a record is Archiving before it is Archived.
//
// The start offset advances over acknowledged and archived offsets. Unlike Kafka, a Partition also
// remembers their outcomes, so that a test can assert them.
//
// The package has no goroutine, lock, socket or clock. The caller stores each [Update], and calls
// [Partition.Expire] at [Partition.Deadline].
package sharepartition
