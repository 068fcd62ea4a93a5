// Package avro implements Avro for the schema registry.
//
// The tests compare payloads with the library github.com/twmb/avro. The package itself does not use
// that library, for these reasons:
//
//   - Parsing schemas. The registry needs positions in errors, and must read what Confluent's server
//     may store, such as a default of the wrong type.
//   - Printing schemas. Confluent's server stores and returns the text that Java prints.
//   - Reading documents. The library's JSON decoder ignores unknown fields, rejects RFC 3339 text,
//     and rounds a number to the first branch of ["float", "double"].
//   - Writing payloads. The library needs a Go value for each JSON value, which takes up to a
//     hundred times the size of the document.
//   - Decoding payloads. The library does not limit the values that it builds: an empty payload
//     takes 176 MiB for a schema of 18 nested records, and each further level doubles that.
//   - Printing values. The library writes maps in random order, and wraps all unions or none.
package avro
