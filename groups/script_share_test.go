package groups

import (
	"fmt"
	"maps"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// The script commands for share groups (KIP-932). The three heartbeat commands accept [group=g]
// [member=id] [epoch=2] [topics=(foo)] [no-topics] [rack=r] [long-group] [long-member]. A field
// without an argument is null.
func init() {
	maps.Copy(scriptCommands, map[string]func(*script) error{
		// share-config [session=45s] [heartbeat=5s] [interval=1s] [max-size=200]
		"share-config": func(w *script) error { return w.protocolConfig(&w.cfg.Share) },
		// share-join s1 sends epoch 0, and subscribes to foo by default.
		"share-join": func(w *script) error { return w.shareHeartbeat(0, []string{"foo"}) },
		// share-heartbeat s1 sends the epoch of the client's last response.
		"share-heartbeat": func(w *script) error { return w.shareHeartbeat(w.client().gen, nil) },
		// share-leave s1 sends epoch -1.
		"share-leave": func(w *script) error { return w.shareHeartbeat(-1, nil) },
		// share-describe g [h] [operations]
		"share-describe": (*script).shareDescribe,
		// share-alter-offsets [group=g] [long-group] foo-0 foo-1
		"share-alter-offsets": (*script).shareAlterOffsets,
		// share-delete-offsets [group=g] topics=(foo)
		"share-delete-offsets": (*script).shareDeleteOffsets,
		// share-partitions [group=g] [foo-0] prints the initialized partitions, and checks the named ones.
		"share-partitions": (*script).sharePartitions,
	})
}

func (w *script) shareHeartbeat(epoch int32, topics []string) error {
	c := w.client()
	req := kmsg.NewPtrShareGroupHeartbeatRequest()
	req.Version = 1
	req.GroupID, req.MemberID = w.heartbeatIDs(c)
	req.MemberEpoch, req.RackID, req.SubscribedTopicNames = int32(w.number("epoch", int(epoch))), w.optional("rack"), topics
	if w.has("topics") {
		req.SubscribedTopicNames = w.words("topics")
	}
	if w.has("no-topics") {
		req.SubscribedTopicNames = []string{}
	}
	w.send(c, req)
	return nil
}

func (w *script) shareDescribe() error {
	req := kmsg.NewPtrShareGroupDescribeRequest()
	req.Version, req.GroupIDs, req.IncludeAuthorizedOperations = 1, w.describedGroups(), w.has("operations")
	w.send(w.clientNamed("admin"), req)
	return nil
}

func (w *script) shareAlterOffsets() error {
	req := kmsg.NewPtrAlterShareGroupOffsetsRequest()
	req.GroupID = w.groupOrLongID()
	keys, _ := w.partitions()
	for i, tp := range keys {
		if i == 0 || keys[i-1].Topic != tp.Topic {
			req.Topics = append(req.Topics, kmsg.AlterShareGroupOffsetsRequestTopic{Topic: tp.Topic})
		}
		t := &req.Topics[len(req.Topics)-1]
		t.Partitions = append(t.Partitions, kmsg.AlterShareGroupOffsetsRequestTopicPartition{Partition: tp.Partition})
	}
	w.send(w.clientNamed("admin"), req)
	return nil
}

func (w *script) shareDeleteOffsets() error {
	req := kmsg.NewPtrDeleteShareGroupOffsetsRequest()
	req.GroupID = w.group()
	for _, topic := range w.words("topics") {
		req.Topics = append(req.Topics, kmsg.DeleteShareGroupOffsetsRequestTopic{Topic: topic})
	}
	w.send(w.clientNamed("admin"), req)
	return nil
}

func (w *script) sharePartitions() error {
	w.printf("share group: %t, initialized %s", w.shard.IsShareGroup(w.group()), showPartitions(w.shard.SharePartitions(w.group())))
	keys, _ := w.partitions()
	for _, tp := range keys {
		t, _ := w.meta.Topic(tp.Topic)
		w.printf("has %s-%d: %t", tp.Topic, tp.Partition, w.shard.HasSharePartition(w.group(), t.ID, tp.Partition))
	}
	return nil
}

var shareRecordNames = map[int16]string{
	records.TypeShareGroup:         "share-group",
	records.TypeShareTopics:        "share-topics",
	records.TypeShareTarget:        "share-target",
	records.TypeShareMember:        "share-member",
	records.TypeShareTargetMember:  "share-member-target",
	records.TypeShareCurrentMember: "share-member-assignment",
}

func describeShareValue(kind int16, value []byte) (string, error) {
	switch kind {
	case records.TypeShareGroup:
		v, err := records.DecodeShareGroup(value)
		return fmt.Sprintf("epoch %d hash %x", v.Epoch, uint64(v.MetadataHash)), err
	case records.TypeShareTopics:
		v, err := records.DecodeShareTopics(value)
		var topics []string
		for _, t := range v {
			topics = append(topics, fmt.Sprintf("%s=%s%v", t.Name, showTopicID(t.ID), t.Partitions))
		}
		return "(" + strings.Join(topics, " ") + ")", err
	case records.TypeShareMember:
		v, err := records.DecodeShareMember(value)
		return fmt.Sprintf("client %s%s topics %v%s", v.ClientID, v.ClientHost, v.Topics, showOptional(" rack ", v.RackID)), err
	case records.TypeShareTargetMember:
		v, err := records.DecodeConsumerTargetMember(value)
		return showSet(v.Topics, false), err
	}
	v, err := records.DecodeShareCurrentMember(value)
	return fmt.Sprintf("epoch %d previous %d state %d assigned %s", v.Epoch, v.Previous, v.State, showSet(v.Assigned, false)), err
}

// describeShareHeartbeat prints a response, and stores its epoch in the client.
func (w *script) describeShareHeartbeat(c *scriptClient, r *kmsg.ShareGroupHeartbeatResponse) string {
	if r.ErrorCode != 0 {
		return "ShareGroupHeartbeat: " + showError(r.ErrorCode, r.ErrorMessage)
	}
	c.gen = r.MemberEpoch
	out := fmt.Sprintf("ShareGroupHeartbeat: member %s epoch %d interval %dms", orNone(r.MemberID), r.MemberEpoch, r.HeartbeatIntervalMillis)
	if r.Assignment == nil {
		return out
	}
	assigned := map[string][]int32{}
	for _, t := range r.Assignment.TopicPartitions {
		assigned[w.topicName(t.TopicID)] = t.Partitions
	}
	return out + " assigned " + showPartitions(assigned)
}

func describeShareGroups(r *kmsg.ShareGroupDescribeResponse) string {
	out := "ShareGroupDescribe:"
	for _, g := range r.Groups {
		if g.ErrorCode != 0 {
			out += fmt.Sprintf("\n  %s %s", g.GroupID, showError(g.ErrorCode, g.ErrorMessage))
			continue
		}
		out += fmt.Sprintf("\n  %s %s epoch %d assignment epoch %d assignor %s%s",
			g.GroupID, g.GroupState, g.GroupEpoch, g.AssignmentEpoch, g.Assignor, showOperations(g.AuthorizedOperations))
		for _, m := range g.Members {
			out += fmt.Sprintf("\n    %s epoch %d client %s%s%s topics %v assigned",
				m.MemberID, m.MemberEpoch, m.ClientID, m.ClientHost, showOptional(" rack ", m.RackID), m.SubscribedTopicNames)
			var topics []string
			for _, t := range m.Assignment.TopicPartitions {
				topics = append(topics, fmt.Sprintf("%s=%s%v", t.Topic, showTopicID(t.TopicID), t.Partitions))
			}
			out += " (" + strings.Join(topics, " ") + ")"
		}
	}
	return out
}

func describeAlteredShareOffsets(r *kmsg.AlterShareGroupOffsetsResponse) string {
	out := "AlterShareGroupOffsets: " + showError(r.ErrorCode, r.ErrorMessage)
	for _, t := range r.Topics {
		for _, p := range t.Partitions {
			out += fmt.Sprintf("\n  %s=%s partition %d: %s", t.Topic, showTopicID(t.TopicID), p.Partition, showError(p.ErrorCode, p.ErrorMessage))
		}
	}
	return out
}

func describeDeletedShareOffsets(r *kmsg.DeleteShareGroupOffsetsResponse) string {
	out := "DeleteShareGroupOffsets: " + showError(r.ErrorCode, r.ErrorMessage)
	for _, t := range r.Topics {
		out += fmt.Sprintf("\n  %s=%s: %s", t.Topic, showTopicID(t.TopicID), showError(t.ErrorCode, t.ErrorMessage))
	}
	return out
}
