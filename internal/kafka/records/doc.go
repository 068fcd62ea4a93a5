// Package records reads and writes the records of __consumer_offsets and __share_group_state in
// Kafka's own formats.
//
// A key is an int16 record type followed by its fields. Keys never use the flexible encoding. A value
// is an int16 version followed by its fields, and a null value is a tombstone.
//
// The record types of __consumer_offsets are:
//
//   - offset commits (0 and 1)
//   - classic groups (2)
//   - the consumer groups of KIP-848 (3 to 8, and 16)
//   - share groups (10 to 15)
//   - streams groups (17, and 19 to 23)
//
// __share_group_state has snapshots (0) and updates (1) of share-partitions.
//
// Decoders accept untrusted bytes. They return an error for malformed input, and the input's size
// bounds what they allocate.
package records
