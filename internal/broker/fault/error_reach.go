package fault

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// Kafka decides some errors once for a topic or a request. A rule's error then reaches more entries than
// the rule selects.

// An entrySet reports whether it contains an entry of a request.
type entrySet func(*protocol.Resource) bool

// selectedBy returns the entries of a request that a Fail rule selects.
func (in *Injector) selectedBy(rule *Rule, req kmsg.Request) entrySet {
	needsPartition := failsWithinTopic(rule, req)
	return func(e *protocol.Resource) bool {
		return (e.OfPartition || !needsPartition) && in.matchesResource(rule, e)
	}
}

// reachedBy returns the entries of a request that get a Fail rule's error.
func (in *Injector) reachedBy(rule *Rule, req kmsg.Request) entrySet {
	isSelected := in.selectedBy(rule, req)
	failsAll := protocol.FailsAllEntries(req, *rule.Action.Fail)
	if rule.Forced || (!failsAll && !protocol.FailsTopic(req, *rule.Action.Fail)) {
		return isSelected
	}
	topics := map[listedTopic]bool{}
	protocol.Filter(req, false, func(e *protocol.Resource) bool {
		if isSelected(e) {
			topics[listedTopicOf(e)] = true
		}
		return false
	})
	return func(e *protocol.Resource) bool {
		return isSelected(e) || (failsAll && len(topics) > 0) || (e.OfPartition && topics[listedTopicOf(e)])
	}
}

// listedTopic identifies a topic within one group or transaction of a request.
type listedTopic struct {
	parent int
	name   string
	id     [16]byte
}

func listedTopicOf(e *protocol.Resource) listedTopic {
	if e.ID != ([16]byte{}) { // a handler also passes the name, which the request lacks
		return listedTopic{parent: e.Parent, id: e.ID}
	}
	return listedTopic{parent: e.Parent, name: e.Topic}
}
