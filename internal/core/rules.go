package core

import (
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// FailOnePartition fails one partition of a topic in each Produce whose call ID when accepts. The
// public rules cannot express that, because the partition depends on the request.
func (c *Cluster) FailOnePartition(topic string, choose func([]int32) int32, code wire.Code, when func(call uint64) bool) {
	c.Embedded().Faults.AddRule(&fault.Rule{
		Key: wire.Produce, Topic: topic, Partition: -1, Choose: choose, Optional: true,
		Name: "one partition of " + textfmt.Printable(topic), Action: fault.Action{Fail: &code},
		When: func(call *fault.Call) bool { return when(call.ID) },
	})
}
