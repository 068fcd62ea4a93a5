package fault

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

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

// withTopicErrors extends the errors of the selected entries: if a rule fails a partition with an
// error of its topic, the request's other partitions of that topic get the same error.
func (in *Injector) withTopicErrors(req kmsg.Request, rules []*Rule, selected protocol.ResourceError) protocol.ResourceError {
	failed := map[listedTopic]wire.Code{}
	for _, rule := range rules {
		code := *rule.Action.Fail
		if rule.Forced || !protocol.FailsTopic(req, code) {
			continue
		}
		protocol.Filter(req, false, func(e *protocol.Resource) bool {
			if e.OfPartition && in.matchesResource(rule, e) && selected(e) == code {
				failed[listedTopicOf(e)] = code
			}
			return false
		})
	}
	return func(e *protocol.Resource) wire.Code { return cmp.Or(selected(e), failed[listedTopicOf(e)]) }
}
