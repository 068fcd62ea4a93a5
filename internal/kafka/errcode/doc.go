// Package errcode defines error codes of Apache Kafka 4.3.1. It imports nothing, so state
// machine packages can use it. The constants have the type of kmsg's ErrorCode fields. The broker
// uses wire.Code, which adds each code's name and whether it is retriable.
//
// The constants of this package, of wire and of fakekafka are generated from Kafka's list in
// wire/error-codes.json. This package has only those that the state machines use: to add one, refer
// to it and run go generate.
package errcode

//go:generate go test -run TestGeneratedFiles -update
