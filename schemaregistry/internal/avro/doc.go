// Package avro implements Avro for the schema registry.
//
// The tests compare payloads with the library github.com/twmb/avro. The package itself does not use
// that library, for these reasons, which apply to version 1.12.1:
//
//   - It cannot produce the JSON form that docs/schema-registry.md describes.
//   - It rejects defaults that the option AllowInvalidAvro accepts.
//   - It would save under 300 lines here, and users would compile 19,000 more.
package avro
