package groups

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/streams"
	"github.com/fakekafka/fakekafka/internal/records"
)

// streamsGroupHeartbeat handles StreamsGroupHeartbeat (key 88).
func (s *Shard) streamsGroupHeartbeat(c Command, req *kmsg.StreamsGroupHeartbeatRequest) {
	resp := req.ResponseKind().(*kmsg.StreamsGroupHeartbeatResponse)
	resp.Status = []streams.Status{} // null would mean "unchanged"
	err := validateStreamsHeartbeat(req)
	switch {
	case err != nil:
	case req.MemberEpoch == epochLeave:
		if err = s.streamsLeave(req); err == nil {
			resp.MemberID, resp.MemberEpoch = req.MemberID, epochLeave
		}
	default:
		err = s.streamsBeat(c.Client, req, resp)
	}
	if err != nil {
		s.noteRefusal(req.Group, req.MemberID, c.Client, err)
		resp.ErrorCode, resp.ErrorMessage = err.wire()
	}
	s.reply(c.Ticket, resp)
}

func validateStreamsHeartbeat(req *kmsg.StreamsGroupHeartbeatRequest) *apiError {
	joins, reports := req.MemberEpoch == epochJoin, req.ActiveTasks != nil
	usesRegex := func(s records.Subtopology) bool { return len(s.SourceTopicRegex) > 0 }
	var problem string
	switch err := validateIdentity(req.Group, req.MemberID, req.RackID); {
	case err != nil:
		return err
	case joins && req.RebalanceTimeoutMillis == -1:
		problem = "RebalanceTimeoutMs must be provided in first request."
	case joins && (!reports || len(req.ActiveTasks)+len(req.StandbyTasks) > 0):
		problem = "A joining member must send empty task lists."
	case joins != (req.Topology != nil):
		problem = "A member must send its topology when it joins, and only then."
	case reports != (req.StandbyTasks != nil) || reports != (req.WarmupTasks != nil):
		problem = "A member must send all three task lists or none."
	case req.InstanceID != nil:
		problem = "Streams groups do not support static membership."
	case req.MemberEpoch < epochLeave:
		problem = "MemberEpoch is invalid."
	case req.TaskOffsets != nil || req.TaskEndOffsets != nil || len(req.WarmupTasks) > 0:
		problem = "Streams groups do not support task offsets or warm-up tasks."
	case joins && slices.ContainsFunc(req.Topology.Subtopologies, usesRegex):
		problem = "Streams groups do not support regular expressions for source topics."
	default:
		return nil
	}
	return reject(errInvalidRequest, "%s", problem)
}

func (s *Shard) streamsLeave(req *kmsg.StreamsGroupHeartbeatRequest) *apiError {
	g, err := s.streamsGroup(req.Group)
	if err != nil {
		return err
	}
	if req.ShutdownApplication && !g.empty() {
		g.shutdownBy = cmp.Or(g.shutdownBy, req.MemberID)
	}
	return g.remove(s, req.MemberID, EventLeft, "left")
}

func (s *Shard) streamsBeat(c Client, req *kmsg.StreamsGroupHeartbeatRequest, resp *kmsg.StreamsGroupHeartbeatResponse) *apiError {
	g, creation, err := s.streamsGroupFor(req)
	if err != nil {
		return err
	}
	if err := g.checkTopology(s, req); err != nil {
		return err
	}
	var owned *streams.Tasks
	if req.ActiveTasks != nil {
		owned = &streams.Tasks{streams.FromWire(req.ActiveTasks), streams.FromWire(req.StandbyTasks)}
	}
	mayLag := func(m *streamsMember) bool { return owned != nil && owned.Within(m.current.Assigned) }
	if err := g.admit(s, req.MemberID, req.MemberEpoch, mayLag); err != nil {
		return err
	}
	if g, err = g.update(s, c, req, creation); err != nil {
		return err
	}
	m := g.members[req.MemberID]
	if err := g.assign(s); err != nil {
		return err
	}
	changed, err := g.reconcile(s, m, owned)
	if err != nil {
		return err
	}
	if req.ShutdownApplication {
		g.shutdownBy = cmp.Or(g.shutdownBy, m.id)
	}
	// Kafka Streams waits two heartbeat intervals for a missing source topic, so that stays long.
	problem := g.layout(s).Problem
	resp.HeartbeatIntervalMillis = g.heartbeatMillis(s, c, problem == nil || problem.StatusCode != streams.MissingSourceTopics)
	resp.MemberID, resp.MemberEpoch, resp.Status = m.id, m.epoch, g.statuses(s, m)
	if changed || req.MemberEpoch == epochJoin {
		tasks := describeTasks(m.current.Assigned)
		resp.ActiveTasks, resp.StandbyTasks, resp.WarmupTasks = tasks.ActiveTasks, tasks.StandbyTasks, tasks.WarmupTasks
		if m.attributes.Endpoint != nil {
			g.endpointEpoch++
		}
	}
	if g.endpointEpoch != req.EndpointInformationEpoch {
		resp.PartitionsByUserEndpoint = g.endpoints(s)
	}
	if creation != nil {
		g.endpointEpoch = 0 // Kafka starts counting after the first response
	}
	resp.EndpointInformationEpoch = g.endpointEpoch
	return nil
}

// streamsGroupFor returns the group of a heartbeat. If the heartbeat creates the group or replaces
// an empty classic one, it returns a group outside the shard and the records that create it.
func (s *Shard) streamsGroupFor(req *kmsg.StreamsGroupHeartbeatRequest) (g *streamsGroup, creation []Record, err *apiError) {
	old := s.written(req.Group)
	if req.MemberEpoch != epochJoin || old != nil && (old.classic == nil || old.classic.state != classicEmpty) {
		g, err = s.streamsGroup(req.Group)
		return g, nil, err
	}
	if old != nil {
		creation = append(creation, groupTombstone(req.Group))
	}
	g = newStreamsGroup(req.Group)
	g.topology = streams.Sorted(*req.Topology)
	return g, append(creation, g.record(records.TypeStreamsTopology, "", records.EncodeTopology(g.topology))), nil
}

// checkTopology checks the request's topology and tasks against the group's topology.
func (g *streamsGroup) checkTopology(s *Shard, req *kmsg.StreamsGroupHeartbeatRequest) *apiError {
	layout := g.layout(s)
	if layout.Invalid != nil {
		return reject(errStreamsInvalidTopology, "The topology is invalid: %s.", cut(layout.Invalid.Error()))
	}
	if t := req.Topology; t != nil && t.Epoch >= g.topology.Epoch &&
		!bytes.Equal(records.EncodeTopology(streams.Sorted(*t)), records.EncodeTopology(g.topology)) {
		return reject(errInvalidRequest, "The topology differs from the group's. Topology updates are not supported; delete the group first.")
	}
	reported := 0
	for _, ids := range slices.Concat(req.ActiveTasks, req.StandbyTasks) {
		for _, p := range ids.Partitions {
			if reported++; reported > streams.MaxPartitions || layout.Ready() && (p < 0 || p >= layout.Tasks[ids.SubtopologyID]) {
				return reject(errInvalidRequest, "Task %s_%d is not in the topology.", cut(ids.SubtopologyID), p)
			}
		}
	}
	return nil
}

// update stores the member's attributes, increments the group epoch if a new target is needed, and
// renews the session. It returns the shard's group, which differs from g after a creation.
func (g *streamsGroup) update(s *Shard, c Client, req *kmsg.StreamsGroupHeartbeatRequest, creation []Record) (*streamsGroup, *apiError) {
	var old records.StreamsMember
	m, known := g.members[req.MemberID]
	if known {
		old = m.attributes
	}
	batch, basis, first, cause := creation, g.basis(s), g.empty(), ""
	if basis != g.stored {
		cause = "its topics or configs changed"
	}
	if value := mergeStreamsMember(old, c, req).Encode(); !known || !bytes.Equal(value, old.Encode()) {
		batch = append(batch, g.record(records.TypeStreamsMember, req.MemberID, value))
		if cause = "a member joined"; known {
			cause = "a member's attributes changed"
		}
	}
	if cause != "" {
		batch = append(batch, g.nextEpochFor(basis))
	}
	if err := s.store(batch...); err != nil {
		return nil, err
	}
	if creation != nil {
		g, _ = s.streamsGroup(g.id)
		s.emit(Event{Group: g.id, Kind: EventGroupCreated, Cause: "a streams group"})
	}
	m = g.members[req.MemberID]
	g.renewSession(s, m.base())
	if !known {
		s.emit(g.event(m.base(), EventJoined, nil).because("process %s", cut(m.attributes.ProcessID)))
	} else if req.MemberEpoch == epochJoin {
		s.emit(g.event(m.base(), EventRejoined, nil))
	}
	if problem := g.layout(s).Problem; cause != "" && problem != nil {
		g.emit(s, EventEpoch, cause+"; the group is not ready: "+problem.StatusDetail)
	} else if cause != "" {
		g.emit(s, EventEpoch, cause)
	}
	if first {
		g.startInitialDelay(s)
	}
	return g, nil
}

// mergeStreamsMember applies the fields that a heartbeat sets. The others are unchanged.
func mergeStreamsMember(m records.StreamsMember, c Client, req *kmsg.StreamsGroupHeartbeatRequest) records.StreamsMember {
	m.ClientID, m.ClientHost, m.RackID = c.ID, c.Host, cmp.Or(req.RackID, m.RackID)
	if req.RebalanceTimeoutMillis != -1 {
		m.RebalanceTimeoutMs = req.RebalanceTimeoutMillis
	}
	if req.Topology != nil {
		m.TopologyEpoch = req.Topology.Epoch
	}
	if req.ProcessID != nil {
		m.ProcessID = *req.ProcessID
	}
	if e := req.UserEndpoint; e != nil {
		m.Endpoint = &kmsg.Endpoint{Host: e.Host, Port: e.Port}
	}
	if req.ClientTags != nil {
		m.Tags = nil
		for _, t := range req.ClientTags {
			m.Tags = append(m.Tags, records.KeyValue{Key: t.Key, Value: t.Value})
		}
	}
	return m
}

func (g *streamsGroup) statuses(s *Shard, m *streamsMember) []streams.Status {
	list := []streams.Status{}
	add := func(code int8, detail string) {
		list = append(list, streams.Status{StatusCode: code, StatusDetail: detail})
	}
	if m.attributes.TopologyEpoch < g.topology.Epoch {
		add(streams.StaleTopology, fmt.Sprintf("The member has topology epoch %d, but the group has %d.", m.attributes.TopologyEpoch, g.topology.Epoch))
	}
	if g.initialDelay.Running() {
		add(streams.AssignmentDelayed, "Assignment delayed due to the configured initial rebalance delay.")
	} else if g.assignmentEpoch < g.groupEpoch {
		add(streams.AssignmentDelayed, "Assignment delayed due to the configured assignment interval.")
	}
	if problem := g.layout(s).Problem; problem != nil {
		list = append(list, *problem)
	}
	if g.shutdownBy != "" {
		add(streams.ShutdownApplication, fmt.Sprintf("Member %s asked to shut down the application.", cut(g.shutdownBy)))
	}
	return list
}
