// Package examples holds small, complete programs and tests that you can copy. README.md lists
// them. It is a separate module, so that its Kafka clients stay out of the go.mod of projects that
// import fakekafka.
package examples
