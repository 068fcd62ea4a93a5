package groups

import (
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// The script commands for consumer groups (KIP-848). A client's member ID is its name by default.
func init() {
	for name, run := range map[string]func(*script) error{
		// consumer-config [interval=0s] [policy=upgrade] [max-size=2] [session=45s] [off]
		// [assignors=(uniform,range,failing,failing-kafka)]
		"consumer-config": (*script).consumerConfig,
		// consumer-join c1 [group=g] [topics=(foo)] [regex=foo.*] [rebalance=30s] [instance=i] [rack=r]
		// [assignor=range] [member=id] [version=1]
		"consumer-join": (*script).consumerJoin,
		// beat c1 [group=g] [epoch=2] [owned=(foo-0)] [owns-nothing] [topics=(foo)] [no-topics]
		// [regex=foo.*] [no-regex] [rebalance=30s] [instance=i] [rack=r] [assignor=range] [member=id]
		// [version=1] sends a heartbeat. A field without an argument is null.
		"beat": (*script).consumerHeartbeat,
		// consumer-leave c1 [epoch=-2] [instance=i] [member=id]
		"consumer-leave": (*script).consumerLeave,
		// group-config name=value ... sets the configs of group g.
		"group-config": (*script).groupConfig,
		// newer-broker c1 state=9 reloads the shard, after a newer broker has stored a member state that
		// this version does not know.
		"newer-broker": (*script).newerBroker,
		// touch c1 renews the member's session.
		"touch": (*script).touch,
		// consumer-describe g
		"consumer-describe": (*script).consumerDescribe,
	} {
		scriptCommands[name] = run
	}
}

func (w *script) consumerConfig() error {
	w.cfg.ConsumerAssignment = w.duration("interval", w.cfg.ConsumerAssignment)
	w.cfg.ConsumerMigrationPolicy = w.str("policy", w.cfg.ConsumerMigrationPolicy)
	w.cfg.ConsumerMaxSize = w.number("max-size", w.cfg.ConsumerMaxSize)
	w.cfg.ConsumerSessionTimeout = w.duration("session", w.cfg.ConsumerSessionTimeout)
	w.cfg.ConsumerProtocol = !w.has("off")
	names := w.words("assignors")
	if names == nil {
		names = []string{"uniform", "range"}
	}
	w.cfg.Assignors = nil
	for _, name := range names {
		switch name {
		case "uniform":
			w.cfg.Assignors = append(w.cfg.Assignors, assignors.NewUniform())
		case "range":
			w.cfg.Assignors = append(w.cfg.Assignors, assignors.NewServerRange())
		case "failing":
			w.cfg.Assignors = append(w.cfg.Assignors, grouptest.FailingAssignor{})
		case "failing-kafka":
			w.cfg.Assignors = append(w.cfg.Assignors, grouptest.FailingKafkaAssignor{})
		}
	}
	w.shard.SetConfig(w.cfg)
	return nil
}

func (w *script) groupConfig() error {
	configs := make(map[string]string)
	for _, a := range w.d.CmdArgs {
		configs[a.Key] = a.Vals[0]
	}
	w.cfg.GroupConfig = func(group, name string) (string, bool) {
		v, ok := configs[name]
		return v, ok && group == "g"
	}
	w.shard.SetConfig(w.cfg)
	return nil
}

func (w *script) newerBroker() error {
	id, err := w.member()
	if err != nil {
		return err
	}
	m, _, _ := w.shard.consumer.Group(w.group()).Assignment(id)
	w.log = append(w.log, loggedRecord{producer: -1, Record: Record{
		Key: records.ConsumerKey(records.TypeConsumerCurrentMember, w.group(), id),
		Value: records.ConsumerCurrentMember{
			Epoch: m.Epoch, Previous: m.Previous, State: int8(w.number("state", 9)), Assigned: m.Assigned.ToRecord(), Pending: m.Pending.ToRecord(),
		}.Encode(),
	}})
	w.replay()
	w.effects(w.shard.Loaded(w.now))
	return nil
}

func (w *script) touch() error {
	w.shard.Touch(w.now, w.group(), w.client().member)
	return nil
}

func (w *script) consumerHeartbeatRequest(epoch int32) (*scriptClient, *kmsg.ConsumerGroupHeartbeatRequest) {
	c := w.client()
	if c.member == "" {
		c.member = c.name
	}
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version = int16(w.number("version", 1))
	req.Group = w.group()
	req.MemberID = w.unalias(w.str("member", c.member))
	req.MemberEpoch = int32(w.number("epoch", int(epoch)))
	req.InstanceID = w.instance()
	if v, ok := w.arg("rack"); ok {
		req.RackID = &v
	}
	if v, ok := w.arg("assignor"); ok {
		req.ServerAssignor = &v
	}
	if v, ok := w.arg("regex"); ok {
		req.SubscribedTopicRegex = &v
	}
	if w.has("no-regex") {
		req.SubscribedTopicRegex = kmsg.StringPtr("")
	}
	req.SubscribedTopicNames = w.words("topics")
	if w.has("no-topics") {
		req.SubscribedTopicNames = []string{}
	}
	if w.has("owned") || w.has("owns-nothing") {
		req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		for topic, parts := range partitionsOf(w.words("owned")) {
			t := kmsg.NewConsumerGroupHeartbeatRequestTopic()
			known, _ := w.meta.Topic(topic)
			t.TopicID, t.Partitions = known.ID, parts
			req.Topics = append(req.Topics, t)
		}
	}
	req.RebalanceTimeoutMillis = -1
	if w.has("rebalance") {
		req.RebalanceTimeoutMillis = int32(w.duration("rebalance", 0).Milliseconds())
	}
	return c, req
}

func (w *script) consumerJoin() error {
	c, req := w.consumerHeartbeatRequest(0)
	if req.RebalanceTimeoutMillis == -1 {
		req.RebalanceTimeoutMillis = 30000
	}
	if req.SubscribedTopicNames == nil && req.SubscribedTopicRegex == nil {
		req.SubscribedTopicNames = []string{"foo"}
	}
	req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	w.send(c, req)
	return nil
}

func (w *script) consumerHeartbeat() error {
	c := w.client()
	c, req := w.consumerHeartbeatRequest(c.gen)
	w.send(c, req)
	return nil
}

func (w *script) consumerLeave() error {
	c, req := w.consumerHeartbeatRequest(-1)
	w.send(c, req)
	return nil
}

func (w *script) consumerDescribe() error {
	req := kmsg.NewPtrConsumerGroupDescribeRequest()
	req.Version = 1
	for _, a := range w.d.CmdArgs {
		req.Groups = append(req.Groups, a.Key)
	}
	w.send(w.clientNamed("admin"), req)
	return nil
}

// showSet prints partitions. It names a topic by the first byte of its ID.
func showSet(topics []records.TopicPartitions, epochs bool) string {
	var words []string
	for _, t := range topics {
		for i, p := range t.Partitions {
			word := fmt.Sprintf("t%d-%d", t.TopicID[0], p)
			if epochs {
				word += fmt.Sprintf("@%d", t.Epochs[i])
			}
			words = append(words, word)
		}
	}
	return "(" + strings.Join(words, " ") + ")"
}

// describeConsumerRecord prints a record of a consumer group.
func describeConsumerRecord(kind int16, r Record) string {
	typ, group, second, err := records.DecodeConsumerKey(r.Key)
	if err != nil {
		return err.Error()
	}
	prefix := fmt.Sprintf("%d %s", kind, group)
	if second != "" {
		prefix += " " + second
	}
	if r.Value == nil {
		return prefix + ": tombstone"
	}
	switch typ {
	case records.TypeConsumerGroup:
		v, err := records.DecodeConsumerGroup(r.Value)
		hash := ""
		if v.MetadataHash == 0 {
			hash = " without topics"
		}
		return fmt.Sprintf("%s: group epoch %d%s%s", prefix, v.Epoch, hash, showDecodeError(err))
	case records.TypeConsumerMember:
		v, err := records.DecodeConsumerMember(r.Value)
		out := fmt.Sprintf("%s: member of %s%s names %v", prefix, v.ClientID, v.ClientHost, v.Names)
		if v.Regex != nil && *v.Regex != "" {
			out += fmt.Sprintf(" regex %s", *v.Regex)
		}
		if v.InstanceID != nil {
			out += " instance " + *v.InstanceID
		}
		if v.RackID != nil {
			out += " rack " + *v.RackID
		}
		if v.Assignor != nil {
			out += " assignor " + *v.Assignor
		}
		if v.Classic != nil {
			out += fmt.Sprintf(" classic, session %s", time.Duration(v.Classic.SessionTimeoutMs)*time.Millisecond)
			for _, p := range v.Classic.Protocols {
				out += " " + p.Name
			}
		}
		return fmt.Sprintf("%s rebalance %s%s", out, time.Duration(v.RebalanceTimeoutMs)*time.Millisecond, showDecodeError(err))
	case records.TypeConsumerTarget:
		v, err := records.DecodeConsumerTarget(r.Value)
		return fmt.Sprintf("%s: target epoch %d%s", prefix, v.Epoch, showDecodeError(err))
	case records.TypeConsumerTargetMember:
		v, err := records.DecodeConsumerTargetMember(r.Value)
		return fmt.Sprintf("%s: target %s%s", prefix, showSet(v.Topics, false), showDecodeError(err))
	case records.TypeConsumerCurrentMember:
		v, err := records.DecodeConsumerCurrentMember(r.Value)
		return fmt.Sprintf("%s: epoch %d before %d %s assigned %s pending %s%s", prefix, v.Epoch, v.Previous, reconcile.State(v.State),
			showSet(v.Assigned, true), showSet(v.Pending, true), showDecodeError(err))
	case records.TypeConsumerRegex:
		v, err := records.DecodeConsumerRegex(r.Value)
		return fmt.Sprintf("%s: matches %v at version %d%s", prefix, v.Topics, v.Version, showDecodeError(err))
	}
	return prefix
}

func showDecodeError(err error) string {
	if err == nil {
		return ""
	}
	return " WRONG: " + err.Error()
}

// describeConsumerReply prints a response of the consumer protocol, and updates the client.
func (w *script) describeConsumerReply(c *scriptClient, resp kmsg.Response) string {
	switch r := resp.(type) {
	case *kmsg.ConsumerGroupHeartbeatResponse:
		if r.ErrorCode != errcode.None {
			return fmt.Sprintf("ConsumerGroupHeartbeat: %s %s", code(r.ErrorCode), orNone(r.ErrorMessage))
		}
		c.gen = r.MemberEpoch
		if r.MemberID != nil && c.member != *r.MemberID {
			c.member = *r.MemberID
			w.alias(c, c.member)
		}
		out := fmt.Sprintf("ConsumerGroupHeartbeat: member %s epoch %d", orNone(r.MemberID), r.MemberEpoch)
		if r.HeartbeatIntervalMillis != 5000 {
			out += fmt.Sprintf(" interval %dms", r.HeartbeatIntervalMillis)
		}
		if r.Assignment == nil {
			return out
		}
		assigned := make(map[string][]int32)
		for _, t := range r.Assignment.Topics {
			assigned[w.topicName(t.TopicID)] = t.Partitions
		}
		return out + " assigned " + showPartitions(assigned)
	case *kmsg.ConsumerGroupDescribeResponse:
		var out []string
		for _, g := range r.Groups {
			if g.ErrorCode != errcode.None {
				out = append(out, fmt.Sprintf("%s %s %s", g.Group, code(g.ErrorCode), orNone(g.ErrorMessage)))
				continue
			}
			line := fmt.Sprintf("%s %s epoch %d target epoch %d by %s", g.Group, g.State, g.Epoch, g.AssignmentEpoch, g.AssignorName)
			for _, m := range g.Members {
				kind := ""
				if m.MemberType == 0 {
					kind = " classic"
				}
				line += fmt.Sprintf("\n  %s%s epoch %d: assigned %s target %s", m.MemberID, kind, m.MemberEpoch, showDescribedAssignment(m.Assignment), showDescribedAssignment(m.TargetAssignment))
			}
			out = append(out, line)
		}
		return "ConsumerGroupDescribe: " + strings.Join(out, "\n")
	}
	return fmt.Sprintf("%T", resp)
}

func showDescribedAssignment(a kmsg.Assignment) string {
	parts := make(map[string][]int32)
	for _, t := range a.TopicPartitions {
		parts[t.Topic] = t.Partitions
	}
	return showPartitions(parts)
}

func (w *script) topicName(id assignors.TopicID) string {
	if t, ok := w.meta.TopicByID(id); ok {
		return t.Name
	}
	return fmt.Sprintf("gone-t%d", id[0])
}
