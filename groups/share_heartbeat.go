package groups

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/shareassign"
	"github.com/fakekafka/fakekafka/internal/records"
)

// shareGroupHeartbeat handles ShareGroupHeartbeat (key 76).
func (s *Shard) shareGroupHeartbeat(c Command, req *kmsg.ShareGroupHeartbeatRequest) {
	resp := req.ResponseKind().(*kmsg.ShareGroupHeartbeatResponse)
	if err := s.shareBeat(c.Client, req, resp); err != nil {
		s.noteRefusal(req.GroupID, req.MemberID, c.Client, err)
		resp.ErrorCode, resp.ErrorMessage = err.wire()
	} else {
		resp.MemberID = &req.MemberID
	}
	s.reply(c.Ticket, resp)
}

func validateShareHeartbeat(req *kmsg.ShareGroupHeartbeatRequest) *apiError {
	switch err := validateIdentity(req.GroupID, req.MemberID, req.RackID); {
	case err != nil:
		return err
	case req.MemberEpoch == epochJoin && len(req.SubscribedTopicNames) == 0:
		return reject(errInvalidRequest, "SubscribedTopicNames must be set in first request.")
	case req.MemberEpoch < epochLeave:
		return reject(errInvalidRequest, "MemberEpoch is invalid.")
	}
	return nil
}

func (s *Shard) shareBeat(c Client, req *kmsg.ShareGroupHeartbeatRequest, resp *kmsg.ShareGroupHeartbeatResponse) *apiError {
	if err := validateShareHeartbeat(req); err != nil {
		return err
	}
	g, err := s.shareGroup(req.GroupID)
	if req.MemberEpoch == epochJoin {
		g, err = s.ensureShareGroup(req.GroupID)
	}
	if err != nil {
		return err
	}
	if req.MemberEpoch == epochLeave {
		if err = g.remove(s, req.MemberID, EventLeft, "left"); err == nil {
			resp.MemberEpoch = epochLeave
		}
		return err
	}
	if err := g.admit(s, req.MemberID, req.MemberEpoch, func(*shareMember) bool { return true }); err != nil {
		return err
	}
	groupEpoch := g.groupEpoch
	if err := g.update(s, c, req); err != nil {
		return err
	}
	m := g.members[req.MemberID]
	g.renewSession(s, &m.memberBase)
	// Kafka initializes new partitions after it responds, so they are assigned one heartbeat later.
	steps := []func(*Shard) *apiError{g.assign, g.initialize}
	if s.cfg.Prompt {
		slices.Reverse(steps)
	}
	if err := cmp.Or(steps[0](s), steps[1](s)); err != nil {
		return err
	}
	before := m.assigned
	if m.epoch != g.assignmentEpoch || groupEpoch != g.groupEpoch || req.SubscribedTopicNames != nil {
		if err := g.reconcile(s, m); err != nil {
			return err
		}
	}
	resp.MemberEpoch, resp.HeartbeatIntervalMillis = m.epoch, g.heartbeatMillis(s, c, true)
	if req.SubscribedTopicNames != nil || !sameTopicPartitions(before, m.assigned) {
		resp.Assignment = &kmsg.ShareGroupHeartbeatResponseAssignment{}
		for _, t := range m.assigned {
			resp.Assignment.TopicPartitions = append(resp.Assignment.TopicPartitions,
				kmsg.ShareGroupHeartbeatResponseAssignmentTopicPartition{TopicID: t.TopicID, Partitions: t.Partitions})
		}
	}
	return nil
}

func (s *Shard) ensureShareGroup(id string) (*shareGroup, *apiError) {
	if s.written(id) == nil {
		if err := s.store(newShareGroup(id).epochRecord(1, 0)); err != nil {
			return nil, err
		}
		s.emit(Event{Group: id, Kind: EventGroupCreated, Cause: "a share group"})
	}
	return s.shareGroup(id)
}

// update stores the member's attributes, and increments the group epoch if a new target is needed.
func (g *shareGroup) update(s *Shard, c Client, req *kmsg.ShareGroupHeartbeatRequest) *apiError {
	var old records.ShareMember
	m, known := g.members[req.MemberID]
	if known {
		old = m.attributes
	}
	next := records.ShareMember{RackID: cmp.Or(req.RackID, old.RackID), ClientID: c.ID, ClientHost: c.Host, Topics: old.Topics}
	if req.SubscribedTopicNames != nil {
		next.Topics = uniqueSorted(req.SubscribedTopicNames)
	}
	var batch []Record
	if value := next.Encode(); !bytes.Equal(value, old.Encode()) {
		batch = append(batch, g.record(records.TypeShareMember, req.MemberID, value))
	}
	cause := "a member joined"
	if known {
		if cause = "a subscription changed"; slices.Equal(old.Topics, next.Topics) {
			cause = g.staleCause(s)
		}
	}
	if cause != "" {
		batch = append(batch, g.epochRecord(g.groupEpoch+1, s.hashOfTopics(g.topics(req.MemberID, next.Topics))))
	}
	if err := s.store(batch...); err != nil {
		return err
	}
	if !known {
		s.emit(g.event(g.members[req.MemberID].base(), EventJoined, nil).because("subscribes to %s", listed(firstOf(next.Topics, cut))))
	}
	if cause != "" {
		g.emit(s, EventEpoch, cause)
	}
	return nil
}

// upToDate reports whether nothing has changed since staleCause last found the target complete.
func (g *shareGroup) upToDate(s *Shard) bool {
	return g.checked == shareCheck{s.meta.Version(), g.groupEpoch}
}

// staleCause returns why the topics call for a new group epoch, or "".
func (g *shareGroup) staleCause(s *Shard) string {
	if g.upToDate(s) {
		return ""
	}
	topics := g.topics("", nil)
	if s.hashOfTopics(topics) != g.metadataHash {
		return "the subscribed topics changed"
	}
	if g.assignmentEpoch < g.groupEpoch {
		return ""
	}
	targeted := map[[16]byte][]int32{}
	for _, m := range g.members {
		for _, t := range m.target {
			targeted[t.TopicID] = append(targeted[t.TopicID], t.Partitions...)
		}
	}
	for _, name := range topics {
		t, _ := s.meta.Topic(name)
		if slices.Sort(targeted[t.ID]); len(slices.Compact(targeted[t.ID])) < int(t.Partitions) {
			return "new partitions were initialized"
		}
	}
	g.checked = shareCheck{s.meta.Version(), g.groupEpoch}
	return ""
}

// initialize makes all partitions of the subscribed topics assignable.
func (g *shareGroup) initialize(s *Shard) *apiError {
	if g.upToDate(s) {
		return nil
	}
	next, changed := maps.Collect(maps.All(g.initialized)), false
	for _, name := range g.topics("", nil) {
		if t, _ := s.meta.Topic(name); len(next[t.ID].Partitions) < int(t.Partitions) {
			all := make([]int32, t.Partitions)
			for i := range all {
				all[i] = int32(i)
			}
			next[t.ID], changed = records.ShareTopic{ID: t.ID, Name: name, Partitions: all}, true
		}
	}
	if !changed {
		return nil
	}
	return s.store(g.topicsRecord(s, next))
}

func (g *shareGroup) assign(s *Shard) *apiError {
	if !g.mayAssign(s) {
		return nil
	}
	members := g.ordered()
	input := make([]shareassign.Member, len(members))
	for i, m := range members {
		input[i] = shareassign.Member{Topics: m.attributes.Topics, Previous: s.byName(m.target)}
	}
	var changed []Record
	for i, partitions := range shareassign.Assign(input, g.assignable(s)) {
		var target records.ConsumerTargetMember
		for _, name := range sortedNames(partitions) {
			t, _ := s.meta.Topic(name)
			target.Topics = append(target.Topics, records.TopicPartitions{TopicID: t.ID, Partitions: partitions[name]})
		}
		if !sameTopicPartitions(target.Topics, members[i].target) {
			changed = append(changed, g.record(records.TypeShareTargetMember, members[i].id, target.Encode()))
		}
	}
	return g.storeTarget(s, changed, shareAssignor)
}

// reconcile gives a member its target. Members may share partitions, so none waits for another.
func (g *shareGroup) reconcile(s *Shard, m *shareMember) *apiError {
	next := records.ShareCurrentMember{Epoch: g.assignmentEpoch, Previous: m.epoch}
	for _, tp := range m.target {
		t, _ := s.meta.TopicByID(tp.TopicID)
		if _, subscribed := slices.BinarySearch(m.attributes.Topics, t.Name); subscribed {
			next.Assigned = append(next.Assigned, tp)
		}
	}
	if next.Epoch == m.epoch {
		if next.Previous = m.previous; sameTopicPartitions(next.Assigned, m.assigned) {
			return nil
		}
	}
	before, after := s.byName(m.assigned), s.byName(next.Assigned)
	if err := s.store(g.record(records.TypeShareCurrentMember, m.id, next.Encode())); err != nil {
		return err
	}
	if lost := subtract(before, after); len(lost) > 0 {
		s.emit(g.event(m.base(), EventRevoked, lost).because("they are not in its target of epoch %d", m.epoch))
	}
	if m.previous == 0 || len(subtract(after, before)) > 0 {
		s.emit(g.event(m.base(), EventAssigned, after).because("its target of epoch %d", m.epoch))
	}
	for _, other := range g.members {
		if other.epoch != g.groupEpoch {
			return nil
		}
	}
	g.emit(s, EventStable, "every member has its target")
	return nil
}

func sameTopicPartitions(a, b []records.TopicPartitions) bool {
	return slices.EqualFunc(a, b, func(x, y records.TopicPartitions) bool {
		return x.TopicID == y.TopicID && slices.Equal(x.Partitions, y.Partitions)
	})
}

// subtract returns the partitions of a that are not in b. The lists are sorted.
func subtract(a, b map[string][]int32) map[string][]int32 {
	rest := map[string][]int32{}
	for topic, partitions := range a {
		for _, p := range partitions {
			if _, found := slices.BinarySearch(b[topic], p); !found {
				rest[topic] = append(rest[topic], p)
			}
		}
	}
	return rest
}
