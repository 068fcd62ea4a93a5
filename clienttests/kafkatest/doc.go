// Package kafkatest has the first tests for the clients that module examples does not require.
// tools/setup copies one of these files into the user's test module, so each file must compile
// without the others, and with old versions of its client. Setup removes the constraints long and cgo.
package kafkatest
