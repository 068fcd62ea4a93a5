package journal

import (
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// maxBeside bounds WantedTopic.Beside.
const maxBeside = 32

// WantedTopic is a missing topic that a client requested together with existing ones. franz-go
// leaves a missing topic out of a classic subscription, so only its Metadata requests show it.
type WantedTopic struct {
	Client, Topic string
	Beside        []string // existing topics of the same request
}

// WantedTopics keeps the latest maxTopicLookups wanted topics. It is safe for concurrent use.
type WantedTopics struct {
	mu      sync.Mutex
	list    []WantedTopic
	leaders []groupLeader // the latest maxTopicLookups, one per group
}

// groupLeader is the leader of a classic group's latest generation.
type groupLeader struct {
	group, client string
	joined        *kmsg.JoinGroupResponse // has the subscriptions, which are rarely needed
}

// NoteJoin records the subscriptions that a JoinGroup response gives to a group's leader. It ignores
// other responses.
func (w *WantedTopics) NoteJoin(client string, req kmsg.Request, resp any) {
	joined, ok := resp.(*kmsg.JoinGroupResponse)
	if !ok || len(joined.Members) == 0 {
		return
	}
	leader := groupLeader{wire.GroupOf(req), display.Bounded(client), joined}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.leaders = slices.DeleteFunc(w.leaders, func(o groupLeader) bool { return o.group == leader.group })
	if len(w.leaders) == maxTopicLookups {
		w.leaders = slices.Delete(w.leaders, 0, 1)
	}
	w.leaders = append(w.leaders, leader)
}

// followersTopics returns the topics that a client has to assign as a leader, and does not subscribe
// to itself. The caller holds w.mu.
func (w *WantedTopics) followersTopics(client string) map[string]bool {
	topics := map[string]bool{}
	var own []string
	for _, leader := range w.leaders {
		if leader.client != client {
			continue
		}
		for _, m := range leader.joined.Members {
			// The topics come first. kafka-go omits a later field, so an error does not matter.
			var sub kmsg.ConsumerMemberMetadata
			_ = sub.ReadFrom(m.ProtocolMetadata)
			if m.MemberID == leader.joined.LeaderID {
				own = append(own, sub.Topics...)
			}
			for _, topic := range sub.Topics {
				topics[topic] = true
			}
		}
	}
	for _, topic := range own {
		delete(topics, topic)
	}
	return topics
}

// Add records the topics of one Metadata request. It leaves out those that a leader needs only to
// assign them to other members.
func (w *WantedTopics) Add(client string, missing, existing []string) {
	if len(missing) == 0 || len(existing) == 0 {
		return
	}
	client, existing = display.Bounded(client), slices.Clone(existing[:min(len(existing), maxBeside)])
	w.mu.Lock()
	defer w.mu.Unlock()
	forOthers := w.followersTopics(client)
	for _, topic := range missing[:min(len(missing), maxTopicLookups)] {
		if forOthers[topic] {
			continue
		}
		w.list = slices.DeleteFunc(w.list, func(o WantedTopic) bool { return o.Client == client && o.Topic == topic })
		if len(w.list) == maxTopicLookups {
			w.list = slices.Delete(w.list, 0, 1)
		}
		w.list = append(w.list, WantedTopic{client, topic, existing})
	}
}

// All returns the entries, oldest first.
func (w *WantedTopics) All() []WantedTopic {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.list)
}
