//go:build long && !cgo

package oracle

// Without cgo, the seeds that select confluent-kafka-go do not run. The others do not change.
var confluentLibrary library
