// Package workers is a catalog of Kafka applications for package explore. All of them pass a test
// of the happy path. Those with a comment that starts with "Bug:" fail under some fault.
//
// Most workers read the topic "in" as group "g" and write to the topic "out". To see a report:
//
//	go test ./examples/workers -v -run TestBuggyWorkers/CommitBeforeProduce
package workers

const (
	input  = "in"
	output = "out"
	group  = "g"
)
