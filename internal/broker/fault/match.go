package fault

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// This file matches a rule's Topic, Partition and Group against the resources of a request.

// MatchesRequest reports whether a request, or its remaining part, includes the resources that a
// rule selects. An incremental fetch also includes the partitions of its session.
func (in *Injector) MatchesRequest(req kmsg.Request, call *Call, rule *Rule) bool {
	if !protocol.NamesTopics(call.Key) {
		return false
	}
	found, inside := false, failsWithinTopic(rule, req)
	protocol.Filter(req, false, func(e *protocol.Resource) bool {
		found = found || in.matchesResource(rule, e) && (!inside || in.hasPartition(e, rule.Partition))
		return false
	})
	if f, ok := req.(*kmsg.FetchRequest); ok && !found && f.SessionEpoch > 0 {
		return in.Data.SessionHas(call.Session, call.Broker, f.SessionID, rule.Topic, rule.Partition)
	}
	if f, ok := req.(*kmsg.ShareFetchRequest); ok && !found && f.ShareSessionEpoch > 0 {
		return in.Shares.SessionHas(call.Broker, f, rule.Topic, rule.Partition)
	}
	return found
}

// matchesResource reports whether a rule selects an entry of a request. The rule's partition is
// ignored for an entry without one.
func (in *Injector) matchesResource(rule *Rule, e *protocol.Resource) bool {
	if rule.Group != "" && e.Grouped && e.Group != rule.Group {
		return false
	}
	if rule.Topic == "" && rule.Partition < 0 {
		return true
	}
	hasPartition := rule.Partition < 0 || !e.OfPartition || e.Partition == rule.Partition
	return e.OfTopic && hasPartition && in.Meta.Load().IsTopic(e.Topic, e.ID, rule.Topic)
}

// hasPartition reports whether an entry's topic exists and has the given partition.
func (in *Injector) hasPartition(e *protocol.Resource, partition int32) bool {
	return in.topicOf(e).Partition(partition) != nil
}

// topicOf returns an entry's topic, or nil.
func (in *Injector) topicOf(e *protocol.Resource) *metadata.Topic {
	if e.ID != ([16]byte{}) {
		return in.Meta.Load().TopicByID(e.ID)
	}
	return in.Meta.Load().Topic(e.Topic)
}
