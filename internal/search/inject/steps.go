package inject

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// namer turns requests into steps.
type namer struct {
	topics topicNames
	counts map[schedule.Step]int // by step without its occurrence
}

// topicNames has the topics of the Metadata responses so far, by ID.
type topicNames map[[16]byte]string

// resolve returns a partition with the name of its topic, which is "" if the ID is unknown.
func (n topicNames) resolve(r decode.Ref) decode.Partition {
	return decode.Partition{Topic: cmp.Or(r.Topic, n[r.TopicID]), Index: r.Index}
}

// name counts a request and returns its steps, one per resource, or none if it is not a step.
// Counting per resource keeps names stable when a client batches topics differently.
func (n *namer) name(c *fakekafka.Call, inc *incarnation) (steps []schedule.Step, topics bool) {
	resources, topics := n.topicsOf(c)
	if !topics {
		if !isStep(c.Request, inc) {
			return nil, false
		}
		resources = []string{groupOf(c.Request)}
	}
	slices.Sort(resources)
	for _, resource := range slices.Compact(resources) {
		steps = append(steps, n.count(inc, c.API, resource))
	}
	return steps, topics
}

// count returns the next occurrence of a step.
func (n *namer) count(inc *incarnation, api fakekafka.API, resource string) schedule.Step {
	step := schedule.Step{Process: inc.process.Name(), API: api, Resource: resource}
	n.counts[step]++
	step.Occurrence = n.counts[step]
	return step
}

// topicsOf returns the topics of a request to a partition leader; ok is false for other requests.
// For a fetch these are the topics that returned records. A topic may be listed more than once.
func (n *namer) topicsOf(c *fakekafka.Call) (topics []string, ok bool) {
	switch req := c.Request.(type) {
	case *kmsg.ProduceRequest:
		for _, t := range req.Topics {
			topics = append(topics, cmp.Or(t.Topic, n.topics[t.TopicID]))
		}
	case *kmsg.ShareAcknowledgeRequest:
		for _, t := range req.Topics {
			topics = append(topics, n.topics[t.TopicID])
		}
	case *kmsg.ListOffsetsRequest:
		for _, t := range req.Topics {
			topics = append(topics, t.Topic)
		}
	case *kmsg.OffsetForLeaderEpochRequest:
		for _, t := range req.Topics {
			topics = append(topics, t.Topic)
		}
	default:
		for _, r := range decode.Delivered(c.Response) {
			topics = append(topics, n.topics.resolve(r).Topic)
		}
		return topics, schedule.IsFetch(c.API)
	}
	return topics, true
}

// isStep excludes the requests that a client sends per connection or on a timer.
func isStep(req kmsg.Request, inc *incarnation) bool {
	switch req := req.(type) {
	case *kmsg.ApiVersionsRequest, *kmsg.SASLHandshakeRequest, *kmsg.SASLAuthenticateRequest,
		*kmsg.GetTelemetrySubscriptionsRequest, *kmsg.PushTelemetryRequest, *kmsg.HeartbeatRequest:
		return false
	case *kmsg.ShareGroupHeartbeatRequest:
		return req.MemberEpoch <= 0
	case *kmsg.StreamsGroupHeartbeatRequest:
		return req.MemberEpoch <= 0 || req.ActiveTasks != nil
	case *kmsg.ConsumerGroupHeartbeatRequest:
		// This heartbeat also joins, leaves and acknowledges assignments.
		before := inc.owned[req.MemberID]
		if req.Topics != nil {
			var owned []string
			for _, t := range req.Topics {
				owned = append(owned, fmt.Sprint(t.TopicID, slices.Sorted(slices.Values(t.Partitions))))
			}
			slices.Sort(owned)
			inc.owned[req.MemberID] = fmt.Sprint(owned)
		}
		return req.MemberEpoch <= 0 || inc.owned[req.MemberID] != before
	}
	return true
}

// groupOf returns the first group of a member's request to its coordinator. Step names, and
// therefore replay strings, depend on it, so other requests that name a group return "".
// Transactional IDs are not used as resources, because applications often generate them.
func groupOf(req kmsg.Request) string {
	if ids := wire.GroupsOf(req); len(ids) > 0 && wire.IsGroupKey(wire.Key(req.Key())) {
		return ids[0]
	}
	return ""
}

// joinsAsNew reports whether a request creates a new dynamic member. Call it before name.
func joinsAsNew(req kmsg.Request, inc *incarnation) bool {
	m, joins := wire.JoinOf(req)
	_, known := inc.owned[m.ID]
	// A KIP-848 client may choose its own ID. Share and streams members are not followed in owned.
	key := wire.Key(req.Key())
	isNew := (key == wire.JoinGroup && m.ID == "") || (key == wire.ConsumerGroupHeartbeat && (m.ID == "" || !known))
	return joins && isNew && m.Instance == nil
}

// learn records what a response reveals about topics and the client.
func (n *namer) learn(c *fakekafka.Call, inc *incarnation) {
	switch resp := c.Response.(type) {
	case *kmsg.MetadataResponse:
		for _, t := range resp.Topics {
			if t.Topic != nil {
				n.topics[t.TopicID] = *t.Topic
			}
		}
	case *kmsg.FetchResponse:
		inc.fetchSession = inc.fetchSession || resp.SessionID != 0
	case *kmsg.JoinGroupResponse:
		// Unlike wire.IdentifiesConsumer, any protocol type counts: any member can be evicted.
		if resp.ErrorCode == 0 {
			inc.group = groupOf(c.Request)
			inc.session = time.Duration(c.Request.(*kmsg.JoinGroupRequest).SessionTimeoutMillis) * time.Millisecond
		}
	case *kmsg.ConsumerGroupHeartbeatResponse:
		if resp.ErrorCode == 0 {
			inc.group = groupOf(c.Request)
		}
	case *kmsg.ShareGroupHeartbeatResponse:
		if resp.ErrorCode == 0 {
			inc.group, inc.share = groupOf(c.Request), true
		}
	case *kmsg.StreamsGroupHeartbeatResponse:
		if resp.ErrorCode == 0 {
			inc.group = groupOf(c.Request)
		}
	case *kmsg.InitProducerIDResponse:
		inc.transactional = inc.transactional || c.Request.(*kmsg.InitProducerIDRequest).TransactionalID != nil
	}
}
