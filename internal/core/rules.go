package core

import (
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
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

// WatchConnections calls fn with the ID of the connection of each request of an API for a group, before
// the broker handles it. The public rules do not show connections.
func (c *Cluster) WatchConnections(key wire.Key, group string, fn func(connection uint64)) {
	c.Embedded().Faults.AddRule(&fault.Rule{
		Key: key, Group: group, Partition: -1, Optional: true, Internal: true, Name: "a watch of connections",
		When: func(call *fault.Call) bool {
			fn(call.Session.ID)
			return false // the rule never acts
		},
	})
}

// ErrorCodes returns the errors that a rule can give an API without Forced, or nil if the API is
// not served.
func (c *Cluster) ErrorCodes(key wire.Key) []wire.Code {
	return protocol.ErrorCodes(c.Options.Broker.Release, key)
}

// RuleHandle is embedded in *fakekafka.FaultRule.
type RuleHandle struct{ rule *fault.Rule }

// NewRuleHandle returns the handle of a rule.
func NewRuleHandle(rule *fault.Rule) RuleHandle { return RuleHandle{rule} }

func (h *RuleHandle) coreRule() *fault.Rule { return h.rule }

// RuleOf returns the rule behind a handle. It may be changed until it gets its action.
func RuleOf(h interface{ coreRule() *fault.Rule }) *fault.Rule { return h.coreRule() }
