package groups

import (
	"fmt"
	"maps"
	"strconv"
	"strings"

	"github.com/cockroachdb/datadriven"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// The script commands for streams groups (KIP-1071). The three heartbeat commands accept [group=g]
// [member=id] [epoch=2] [rack=r] [instance=i] [rebalance=30s] [process=p] [endpoint=host:80]
// [endpoint-epoch=1] [tags=(key:value)] [task-offsets] [shutdown] [long-group] [long-member].
//
// The arguments active=(0_0,0_1), standby=(0_2), warmup=(0_3) and owns-nothing each send all three
// task lists. null=(active,standby,warmup,topology,rebalance) then removes fields from the request.
func init() {
	maps.Copy(scriptCommands, map[string]func(*script) error{
		// streams-config [session=45s] [heartbeat=5s] [interval=1s] [initial-delay=3s] [max-size=2] [standbys=1]
		"streams-config": func(w *script) error { return w.protocolConfig(&w.cfg.Streams) },
		// streams-join s1 [topology-epoch=1] sends epoch 0 and the topology in the command's input. By
		// default, subtopology 0 reads foo and each client is a process of its own.
		"streams-join": func(w *script) error { return w.streamsHeartbeat(0) },
		// streams-heartbeat s1 sends the epoch of the client's last response.
		"streams-heartbeat": func(w *script) error { return w.streamsHeartbeat(w.client().gen) },
		// streams-leave s1 sends epoch -1.
		"streams-leave": func(w *script) error { return w.streamsHeartbeat(-1) },
		// streams-describe g [h] [operations]
		"streams-describe": (*script).streamsDescribe,
		// missing-topics [group=g] prints the internal topics that the broker must create.
		"missing-topics": func(w *script) error {
			w.printf("missing %s", showTopicInfos(w.shard.MissingTopics(w.group())))
			return nil
		},
	})
}

func (w *script) streamsHeartbeat(epoch int32) error {
	c, joins := w.client(), w.d.Cmd == "streams-join"
	req := kmsg.NewPtrStreamsGroupHeartbeatRequest()
	req.Group, req.MemberID = w.heartbeatIDs(c)
	req.MemberEpoch, req.EndpointInformationEpoch = int32(w.number("epoch", int(epoch))), int32(w.number("endpoint-epoch", 0))
	req.InstanceID, req.RackID, req.ShutdownApplication = w.instance(), w.optional("rack"), w.has("shutdown")
	req.RebalanceTimeoutMillis = -1
	if joins {
		req.RebalanceTimeoutMillis, req.ProcessID, req.Topology = 30000, kmsg.StringPtr("process-"+c.name), w.topology()
	}
	if joins || w.has("active") || w.has("standby") || w.has("warmup") || w.has("owns-nothing") {
		req.ActiveTasks, req.StandbyTasks, req.WarmupTasks = w.tasks("active"), w.tasks("standby"), w.tasks("warmup")
	}
	w.setStreamsAttributes(req)
	for _, field := range w.words("null") {
		switch field {
		case "active":
			req.ActiveTasks = nil
		case "standby":
			req.StandbyTasks = nil
		case "warmup":
			req.WarmupTasks = nil
		case "topology":
			req.Topology = nil
		case "rebalance":
			req.RebalanceTimeoutMillis = -1
		default:
			w.d.Fatalf(w.t, "unknown field %s", field)
		}
	}
	w.send(c, req)
	return nil
}

func (w *script) setStreamsAttributes(req *kmsg.StreamsGroupHeartbeatRequest) {
	if w.has("rebalance") {
		req.RebalanceTimeoutMillis = int32(w.duration("rebalance", 0).Milliseconds())
	}
	if w.has("process") {
		req.ProcessID = w.optional("process")
	}
	if v, ok := w.arg("endpoint"); ok {
		host, port, _ := strings.Cut(v, ":")
		req.UserEndpoint = &kmsg.StreamsGroupHeartbeatRequestUserEndpoint{Host: host, Port: uint16(w.atoi(port))}
	}
	for _, tag := range w.words("tags") {
		key, value, _ := strings.Cut(tag, ":")
		req.ClientTags = append(req.ClientTags, kmsg.StreamsGroupHeartbeatRequestClientTag{Key: key, Value: value})
	}
	if w.has("task-offsets") {
		req.TaskOffsets = []kmsg.TaskOffset{}
	}
}

func (w *script) atoi(s string) int {
	n, err := strconv.Atoi(s)
	if err != nil {
		w.d.Fatalf(w.t, "%v", err)
	}
	return n
}

// tasks parses an argument such as active=(0_0,1_0). It never returns nil.
func (w *script) tasks(key string) []kmsg.TaskIDs {
	list := []kmsg.TaskIDs{}
	for _, task := range w.words(key) {
		subtopology, partition, _ := strings.Cut(task, "_")
		if len(list) == 0 || list[len(list)-1].SubtopologyID != subtopology {
			list = append(list, kmsg.TaskIDs{SubtopologyID: subtopology})
		}
		last := &list[len(list)-1]
		last.Partitions = append(last.Partitions, int32(w.atoi(partition)))
	}
	return list
}

// topology parses the command's input, which has one line for each subtopology:
//
//	ID [sources=(foo)] [regex=(f.*)] [sinks=(r)] [repartition=(r,fixed:3)] [changelogs=(log)] [copartition=(s0,r0)]
//
// The number after a colon is a partition count. A copartition group lists indexes of source topics
// (s) and repartition topics (r).
func (w *script) topology() *records.Topology {
	t := &records.Topology{Epoch: int32(w.number("topology-epoch", 0))}
	input := w.d.Input
	if input == "" {
		input = "0 sources=(foo)"
	}
	for line := range strings.SplitSeq(input, "\n") {
		id, args, err := datadriven.ParseLine(line)
		if err != nil {
			w.d.Fatalf(w.t, "%v", err)
		}
		sub := records.Subtopology{SubtopologyID: id}
		for _, a := range args {
			switch a.Key {
			case "sources":
				sub.SourceTopics = a.Vals
			case "regex":
				sub.SourceTopicRegex = a.Vals
			case "sinks":
				sub.RepartitionSinkTopics = a.Vals
			case "repartition":
				sub.RepartitionSourceTopics = w.topicInfos(a.Vals)
			case "changelogs":
				sub.StateChangelogTopics = w.topicInfos(a.Vals)
			case "copartition":
				sub.CopartitionGroups = append(sub.CopartitionGroups, w.copartition(a.Vals))
			default:
				w.d.Fatalf(w.t, "unknown subtopology field %s", a.Key)
			}
		}
		t.Subtopologies = append(t.Subtopologies, sub)
	}
	return t
}

func (w *script) topicInfos(words []string) (topics []kmsg.TopicInfo) {
	for _, word := range words {
		name, count, fixed := strings.Cut(word, ":")
		t := kmsg.TopicInfo{Topic: name}
		if fixed {
			t.NumPartitions = int32(w.atoi(count))
		}
		topics = append(topics, t)
	}
	return topics
}

func (w *script) copartition(words []string) (c records.Copartition) {
	for _, word := range words {
		if index := int16(w.atoi(word[1:])); word[0] == 's' {
			c.SourceTopics = append(c.SourceTopics, index)
		} else {
			c.RepartitionSourceTopics = append(c.RepartitionSourceTopics, index)
		}
	}
	return c
}

func (w *script) streamsDescribe() error {
	req := kmsg.NewPtrStreamsGroupDescribeRequest()
	req.Groups, req.IncludeAuthorizedOperations = w.describedGroups(), w.has("operations")
	w.send(w.clientNamed("admin"), req)
	return nil
}

var streamsRecordNames = map[int16]string{
	records.TypeStreamsGroup:         "streams-group",
	records.TypeStreamsTopology:      "streams-topology",
	records.TypeStreamsTarget:        "streams-target",
	records.TypeStreamsMember:        "streams-member",
	records.TypeStreamsTargetMember:  "streams-member-target",
	records.TypeStreamsCurrentMember: "streams-member-assignment",
}

func describeStreamsValue(kind int16, value []byte) (string, error) {
	switch kind {
	case records.TypeStreamsGroup:
		v, err := records.DecodeStreamsGroup(value)
		return fmt.Sprintf("epoch %d hash %x validated topology %d standbys %d", v.Epoch, uint64(v.MetadataHash), v.ValidatedTopology, v.Standbys), err
	case records.TypeStreamsTopology:
		v, err := records.DecodeTopology(value)
		out := fmt.Sprintf("epoch %d", v.Epoch)
		for _, s := range v.Subtopologies {
			out += "; " + showSubtopology(s.SubtopologyID, s.SourceTopics, s.RepartitionSinkTopics, s.RepartitionSourceTopics, s.StateChangelogTopics)
			for _, c := range s.CopartitionGroups {
				out += fmt.Sprintf(" copartition s%v r%v", c.SourceTopics, c.RepartitionSourceTopics)
			}
		}
		return out, err
	case records.TypeStreamsMember:
		v, err := records.DecodeStreamsMember(value)
		out := fmt.Sprintf("client %s%s %s rebalance %dms topology %d%s%s", v.ClientID, v.ClientHost, v.ProcessID,
			v.RebalanceTimeoutMs, v.TopologyEpoch, showOptional(" rack ", v.RackID), showOptional(" instance ", v.InstanceID))
		if v.Endpoint != nil {
			out += fmt.Sprintf(" endpoint %s:%d", v.Endpoint.Host, v.Endpoint.Port)
		}
		for _, t := range v.Tags {
			out += fmt.Sprintf(" tag %s:%s", t.Key, t.Value)
		}
		return out, err
	case records.TypeStreamsTargetMember:
		v, err := records.DecodeStreamsTasks(value)
		return showStoredTasks(v), err
	}
	v, err := records.DecodeStreamsCurrentMember(value)
	state := map[int8]string{1: "STABLE", 2: "UNREVOKED", 3: "UNRELEASED"}[v.State]
	return fmt.Sprintf("epoch %d previous %d %s assigned %s revoking %s", v.Epoch, v.Previous, state, showStoredTasks(v.Assigned), showStoredTasks(v.Revoking)), err
}

// showStoredTasks prints tasks as 0_1, followed by the epoch of their assignment if it is stored.
func showStoredTasks(tasks records.StreamsTasks) string {
	var words []string
	add := func(prefix string, list []records.TaskIDs) {
		for _, t := range list {
			for i, p := range t.Partitions {
				word := fmt.Sprintf("%s%s_%d", prefix, t.Subtopology, p)
				if t.Epochs != nil {
					word += fmt.Sprintf("@%d", t.Epochs[i])
				}
				words = append(words, word)
			}
		}
	}
	add("", tasks.Active)
	add("standby:", tasks.Standby)
	return "(" + strings.Join(words, " ") + ")"
}

// showTasks prints the three task lists of a response. It omits a null list, which means "unchanged".
func showTasks(active, standby, warmup []kmsg.TaskIDs) (out string) {
	for i, list := range [][]kmsg.TaskIDs{active, standby, warmup} {
		if list == nil {
			continue
		}
		var words []string
		for _, t := range list {
			for _, p := range t.Partitions {
				words = append(words, fmt.Sprintf("%s_%d", t.SubtopologyID, p))
			}
		}
		out += fmt.Sprintf(" %s (%s)", []string{"active", "standby", "warmup"}[i], strings.Join(words, " "))
	}
	return out
}

func showTopicInfos(topics []kmsg.TopicInfo) string {
	var words []string
	for _, t := range topics {
		words = append(words, fmt.Sprintf("%s:%d", t.Topic, t.NumPartitions))
	}
	return fmt.Sprint(words)
}

func showSubtopology(id string, sources, sinks []string, repartition, changelogs []kmsg.TopicInfo) string {
	out := fmt.Sprintf("%s sources %v", id, sources)
	if len(sinks) > 0 {
		out += fmt.Sprintf(" sinks %v", sinks)
	}
	if len(repartition) > 0 {
		out += " repartition " + showTopicInfos(repartition)
	}
	if len(changelogs) > 0 {
		out += " changelogs " + showTopicInfos(changelogs)
	}
	return out
}

var streamsStatusNames = []string{
	"STALE_TOPOLOGY", "MISSING_SOURCE_TOPICS", "INCORRECTLY_PARTITIONED_TOPICS", "MISSING_INTERNAL_TOPICS", "SHUTDOWN_APPLICATION", "ASSIGNMENT_DELAYED",
}

// describeStreamsHeartbeat prints a response, and stores its epoch in the client.
func describeStreamsHeartbeat(c *scriptClient, r *kmsg.StreamsGroupHeartbeatResponse) string {
	out := "StreamsGroupHeartbeat: "
	if r.ErrorCode != 0 {
		out += showError(r.ErrorCode, r.ErrorMessage)
	} else {
		c.gen = r.MemberEpoch
		out += fmt.Sprintf("member %s epoch %d interval %dms", r.MemberID, r.MemberEpoch, r.HeartbeatIntervalMillis)
	}
	out += showTasks(r.ActiveTasks, r.StandbyTasks, r.WarmupTasks)
	if r.Status == nil {
		out += "\n  status is null"
	}
	for _, s := range r.Status {
		out += fmt.Sprintf("\n  status %s: %s", streamsStatusNames[s.StatusCode], s.StatusDetail)
	}
	if r.EndpointInformationEpoch != 0 || r.PartitionsByUserEndpoint != nil {
		out += fmt.Sprintf("\n  endpoint epoch %d", r.EndpointInformationEpoch)
	}
	if r.PartitionsByUserEndpoint != nil {
		out += fmt.Sprintf(" with %d endpoints", len(r.PartitionsByUserEndpoint))
	}
	for _, e := range r.PartitionsByUserEndpoint {
		active, standby := map[string][]int32{}, map[string][]int32{}
		for _, t := range e.ActivePartitions {
			active[t.Topic] = t.Partitions
		}
		for _, t := range e.StandbyPartitions {
			standby[t.Topic] = t.Partitions
		}
		out += fmt.Sprintf("\n    %s:%d active %s standby %s", e.UserEndpoint.Host, e.UserEndpoint.Port, showPartitions(active), showPartitions(standby))
	}
	return out
}

func describeStreamsGroups(r *kmsg.StreamsGroupDescribeResponse) string {
	out := "StreamsGroupDescribe:"
	for _, g := range r.Groups {
		if g.ErrorCode != 0 {
			out += fmt.Sprintf("\n  %s %s", g.Group, showError(g.ErrorCode, g.ErrorMessage))
			continue
		}
		out += fmt.Sprintf("\n  %s %s epoch %d assignment epoch %d topology %d%s",
			g.Group, g.State, g.Epoch, g.AssignmentEpoch, g.Topology.Epoch, showOperations(g.AuthorizedOperations))
		for _, s := range g.Topology.Subtopologies {
			out += "\n    subtopology " + showSubtopology(s.SubtopologyID, s.SourceTopics, s.RepartitionSinkTopics, s.RepartitionSourceTopics, s.StateChangelogTopics)
		}
		for _, m := range g.Members {
			out += fmt.Sprintf("\n    %s epoch %d client %s%s %s topology %d%s",
				m.MemberID, m.MemberEpoch, m.ClientID, m.ClientHost, m.ProcessID, m.TopologyEpoch, showOptional(" rack ", m.RackID))
			if e := m.UserEndpoint; e != nil {
				out += fmt.Sprintf(" endpoint %s:%d", e.Host, e.Port)
			}
			for _, t := range m.ClientTags {
				out += fmt.Sprintf(" tag %s:%s", t.Key, t.Value)
			}
			out += "\n      assigned" + showTasks(m.Assignment.ActiveTasks, m.Assignment.StandbyTasks, m.Assignment.WarmupTasks)
			out += "\n      target" + showTasks(m.TargetAssignment.ActiveTasks, m.TargetAssignment.StandbyTasks, m.TargetAssignment.WarmupTasks)
		}
	}
	return out
}
