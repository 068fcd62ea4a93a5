package groups

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func suffix(prefix, s string) string {
	if s == "" {
		return ""
	}
	return prefix + s
}

func showPartitions(m map[string][]int32) string {
	var words []string
	for topic, partitions := range m {
		for _, p := range partitions {
			words = append(words, fmt.Sprintf("%s-%d", topic, p))
		}
	}
	slices.Sort(words)
	return "(" + strings.Join(words, " ") + ")"
}

func showAssignment(b []byte) string {
	if len(b) == 0 {
		return "nothing"
	}
	if partitions, ok := subscription.AssignedPartitions(b); ok {
		return showPartitions(partitions)
	}
	return fmt.Sprintf("%q", b)
}

func describeEvent(e Event) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s", e.Group, e.Kind)
	if e.Member != "" {
		fmt.Fprintf(&b, " %s", e.Member)
	}
	b.WriteString(suffix(" instance ", e.InstanceID))
	b.WriteString(suffix(" for ", e.Replaces))
	switch {
	case e.ClientID == "" && e.Member != "":
		b.WriteString(" of nobody")
	case e.Member != e.ClientID && !strings.HasPrefix(e.Member, e.ClientID+"-"):
		b.WriteString(" of " + e.ClientID)
	}
	if e.Epoch != 0 {
		fmt.Fprintf(&b, " @%d", e.Epoch)
	}
	if e.Partitions != nil {
		fmt.Fprintf(&b, " %s", showPartitions(e.Partitions))
	}
	switch e.Kind {
	case EventCommitted, EventOffsetsPending, EventOffsetsAborted:
		fmt.Fprintf(&b, " = %d", e.Offset)
	}
	if e.Cause != "" {
		fmt.Fprintf(&b, ": %s", e.Cause)
	}
	return b.String()
}

// describeRecord prints a record of the log.
func (w *script) describeRecord(r Record) string {
	kind, err := records.KeyType(r.Key)
	if err != nil {
		return "UNREADABLE"
	}
	switch kind {
	case records.TypeOffsetCommit:
		k, err := records.DecodeOffsetKey(r.Key)
		if err != nil {
			return err.Error()
		}
		if r.Value == nil {
			return fmt.Sprintf("offset %s %s-%d: tombstone", k.Group, k.Topic, k.Partition)
		}
		v, err := records.DecodeOffsetValue(r.Value)
		if err != nil {
			return err.Error()
		}
		out := fmt.Sprintf("offset %s %s-%d = %d%s%s", k.Group, k.Topic, k.Partition, v.Offset, showLeaderEpoch(v.LeaderEpoch), suffix(" ", v.Metadata))
		if v.Commit != w.now.UnixMilli() {
			out += " committed " + w.since(v.Commit)
		}
		if v.Expire != -1 {
			out += " expires " + w.since(v.Expire)
		}
		if v.TopicID == (assignors.TopicID{}) {
			out += " without topic id"
		}
		return out
	case records.TypeGroupMetadata:
		k, err := records.DecodeGroupKey(r.Key)
		if err != nil {
			return err.Error()
		}
		if r.Value == nil {
			return fmt.Sprintf("group %s: tombstone", k.Group)
		}
		v, err := records.DecodeGroupValue(r.Value)
		if err != nil {
			return err.Error()
		}
		out := fmt.Sprintf("group %s: %q generation %d protocol %s leader %s", k.Group, v.ProtocolType, v.Generation, orNone(v.Protocol), orNone(v.Leader))
		out += " since " + w.since(v.StateTime)
		for _, m := range v.Members {
			out += fmt.Sprintf("; %s %s", m.ID, showAssignment(m.Assignment))
			if m.InstanceID != nil {
				out += " instance " + *m.InstanceID
			}
			if !strings.HasPrefix(m.ID, m.ClientID+"-") {
				out += " of " + m.ClientID
			}
			if m.ClientHost != scriptHost {
				out += fmt.Sprintf(" at %q", m.ClientHost)
			}
			out += showTimeout(" session ", m.SessionTimeout, scriptSession) + showTimeout(" rebalance ", m.RebalanceTimeout, scriptRebalance)
			if subscribed := showSubscription(m.Subscription); subscribed != "[foo]" {
				out += " subscribed " + subscribed
			}
		}
		return out
	}
	if text, ok := w.describeRosterRecord(kind, r); ok {
		return text
	}
	return describeConsumerRecord(kind, r)
}

// since prints a record's timestamp relative to the start of the script.
func (w *script) since(ms int64) string {
	if ms < 0 {
		return "unknown"
	}
	return fmt.Sprintf("+%s", time.UnixMilli(ms).Sub(w.start))
}

func showTimeout(name string, ms int32, fallback time.Duration) string {
	if d := effects.Millis(ms); d != fallback {
		return name + d.String()
	}
	return ""
}

func showLeaderEpoch(epoch int32) string {
	if epoch < 0 {
		return ""
	}
	return fmt.Sprintf("@%d", epoch)
}

// showTopicID prints the first byte of a topic ID.
func showTopicID(id assignors.TopicID) string { return fmt.Sprintf("t%d", id[0]) }

// showSubscription prints the topics in a member's metadata, or its bytes if it is not a
// subscription.
func showSubscription(b []byte) string {
	if topics, err := subscription.Topics(b); err == nil {
		return fmt.Sprint(topics)
	}
	return fmt.Sprintf("%q", b)
}

func orNone(s *string) string {
	if s == nil {
		return "none"
	}
	return *s
}

func code(c int16) string {
	if c == errcode.None {
		return "ok"
	}
	return wire.Code(c).String()
}

// generatedMemberID matches a member ID from the coordinator: the client ID or instance ID,
// followed by a random UUID.
var generatedMemberID = regexp.MustCompile(`-[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$`)

// describeReply prints a response, and updates the client.
func (w *script) describeReply(c *scriptClient, resp kmsg.Response) string {
	switch r := resp.(type) {
	case *kmsg.JoinGroupResponse:
		if generatedMemberID.MatchString(r.MemberID) {
			w.alias(c, r.MemberID)
		}
		if r.ErrorCode == errcode.MemberIDRequired {
			c.member = r.MemberID
		}
		if r.ErrorCode != errcode.None {
			out := fmt.Sprintf("JoinGroup: %s, member %q", code(r.ErrorCode), r.MemberID)
			if r.Generation != -1 || r.ProtocolType != nil || r.Protocol != nil || r.LeaderID != "" || len(r.Members) > 0 {
				out += fmt.Sprintf(", with generation %d type %s protocol %s leader %s and %d members", r.Generation, orNone(r.ProtocolType), orNone(r.Protocol), r.LeaderID, len(r.Members))
			}
			return out
		}
		c.member, c.gen = r.MemberID, r.Generation
		out := fmt.Sprintf("JoinGroup: member %s generation %d protocol %s leader %s", r.MemberID, r.Generation, orNone(r.Protocol), r.LeaderID)
		if orNone(r.ProtocolType) != "consumer" {
			out += " type " + orNone(r.ProtocolType)
		}
		if r.SkipAssignment {
			out += " skip assignment"
		}
		for _, m := range r.Members {
			out += fmt.Sprintf("; %s %s", m.MemberID, showSubscription(m.ProtocolMetadata))
			if m.InstanceID != nil {
				out += " instance " + *m.InstanceID
			}
		}
		return out
	case *kmsg.SyncGroupResponse:
		if r.ErrorCode != errcode.None {
			return "SyncGroup: " + code(r.ErrorCode)
		}
		out := "SyncGroup: " + showAssignment(r.MemberAssignment)
		if kind, protocol := orNone(r.ProtocolType), orNone(r.Protocol); kind != "consumer" || protocol != "range" {
			out += fmt.Sprintf(" type %s protocol %s", kind, protocol)
		}
		return out
	case *kmsg.HeartbeatResponse:
		return "Heartbeat: " + code(r.ErrorCode)
	case *kmsg.LeaveGroupResponse:
		out := "LeaveGroup: " + code(r.ErrorCode)
		for _, m := range r.Members {
			out += fmt.Sprintf("; %s %s", m.MemberID, code(m.ErrorCode))
			if m.InstanceID != nil {
				out += " instance " + *m.InstanceID
			}
		}
		return out
	case *kmsg.OffsetCommitResponse:
		out := "OffsetCommit:"
		for _, t := range r.Topics {
			if r.Version >= 10 {
				t.Topic = showTopicID(t.TopicID)
			}
			for _, p := range t.Partitions {
				out += fmt.Sprintf(" %s-%d %s", t.Topic, p.Partition, code(p.ErrorCode))
			}
			if len(t.Partitions) == 0 {
				out += " no partition of " + t.Topic
			}
		}
		return out
	case *kmsg.TxnOffsetCommitResponse:
		out := "TxnOffsetCommit:"
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				out += fmt.Sprintf(" %s-%d %s", t.Topic, p.Partition, code(p.ErrorCode))
			}
			if len(t.Partitions) == 0 {
				out += " no partition of " + t.Topic
			}
		}
		return out
	case *kmsg.OffsetFetchResponse:
		out := "OffsetFetch:"
		groups := r.Groups
		if r.Version < 8 { // convert to the format of later versions
			g := kmsg.NewOffsetFetchResponseGroup()
			g.ErrorCode = r.ErrorCode
			for _, old := range r.Topics {
				t := kmsg.NewOffsetFetchResponseGroupTopic()
				t.Topic = old.Topic
				for _, p := range old.Partitions {
					t.Partitions = append(t.Partitions, kmsg.OffsetFetchResponseGroupTopicPartition(p))
				}
				g.Topics = append(g.Topics, t)
			}
			groups = append(groups, g)
		}
		for _, g := range groups {
			out += suffix(" ", strings.TrimPrefix(g.Group, "g")) + " " + code(g.ErrorCode)
			for _, t := range g.Topics {
				if r.Version >= 10 {
					t.Topic = showTopicID(t.TopicID)
				}
				for _, p := range t.Partitions {
					out += fmt.Sprintf("; %s-%d %d%s%s", t.Topic, p.Partition, p.Offset, showLeaderEpoch(p.LeaderEpoch), suffix(" ", orNone(p.Metadata)))
					if p.ErrorCode != errcode.None {
						out += " " + code(p.ErrorCode)
					}
				}
			}
		}
		return out
	case *kmsg.OffsetDeleteResponse:
		out := "OffsetDelete: " + code(r.ErrorCode)
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				out += fmt.Sprintf("; %s-%d %s", t.Topic, p.Partition, code(p.ErrorCode))
			}
			if len(t.Partitions) == 0 {
				out += "; no partition of " + t.Topic
			}
		}
		return out
	case *kmsg.DescribeGroupsResponse:
		out := "DescribeGroups:"
		for _, g := range r.Groups {
			out += fmt.Sprintf(" %s %s %s %q %q", g.Group, code(g.ErrorCode), g.State, g.ProtocolType, g.Protocol)
			if g.ErrorMessage != nil {
				out += fmt.Sprintf(" %q", *g.ErrorMessage)
			}
			if g.AuthorizedOperations != -1<<31 {
				out += fmt.Sprintf(" operations %d", g.AuthorizedOperations)
			}
			for _, m := range g.Members {
				out += fmt.Sprintf("; %s %s%s %s", m.MemberID, m.ClientID, m.ClientHost, showAssignment(m.MemberAssignment))
				if m.InstanceID != nil {
					out += " instance " + *m.InstanceID
				}
				if len(m.ProtocolMetadata) > 0 {
					out += " subscribed " + showSubscription(m.ProtocolMetadata)
				}
			}
		}
		return out
	case *kmsg.ListGroupsResponse:
		out := "ListGroups: " + code(r.ErrorCode)
		for _, g := range r.Groups {
			out += fmt.Sprintf("; %s %s %q %s", g.Group, g.GroupType, g.ProtocolType, g.GroupState)
		}
		return out
	case *kmsg.DeleteGroupsResponse:
		out := "DeleteGroups:"
		for _, g := range r.Groups {
			out += fmt.Sprintf(" %s %s", g.Group, code(g.ErrorCode))
		}
		return out
	case *kmsg.ShareGroupHeartbeatResponse:
		return w.describeShareHeartbeat(c, r)
	case *kmsg.ShareGroupDescribeResponse:
		return describeShareGroups(r)
	case *kmsg.AlterShareGroupOffsetsResponse:
		return describeAlteredShareOffsets(r)
	case *kmsg.DeleteShareGroupOffsetsResponse:
		return describeDeletedShareOffsets(r)
	case *kmsg.StreamsGroupHeartbeatResponse:
		return describeStreamsHeartbeat(c, r)
	case *kmsg.StreamsGroupDescribeResponse:
		return describeStreamsGroups(r)
	}
	return w.describeConsumerReply(c, resp)
}
