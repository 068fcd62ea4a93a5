package consumer

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/javaorder"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
)

// This file computes the target assignment.

// maybeAssign computes the target if one is needed, the assignment interval has passed and no test
// blocks it. Otherwise the group keeps its old target. homogeneous is what Kafka assumes about the
// subscriptions, and v is the vote of the request that runs the assignor.
func (g *Group) maybeAssign(tx *Tx, homogeneous bool, v vote) *effects.Error {
	if !g.needsTarget() || g.ctx.Now.Before(g.nextAssignmentAt()) || g.blockedByTest() {
		return nil
	}
	return g.computeTarget(tx, homogeneous, v)
}

// nextAssignmentAt returns the earliest time for the next target.
func (g *Group) nextAssignmentAt() time.Time {
	interval := g.assignmentInterval()
	if g.assignedAt == 0 || interval == 0 || g.admissionSkipsInterval() {
		return time.Time{}
	}
	return time.UnixMilli(g.assignedAt).Add(interval)
}

// computeTarget runs the assignor for the whole group, and writes the targets that have changed.
func (g *Group) computeTarget(tx *Tx, homogeneous bool, v vote) *effects.Error {
	assignor := g.assignorFor(v)
	if assignor == nil {
		return effects.ServerErrorf("no server-side assignor is configured (group.consumer.assignors)")
	}
	members, run := g.makeRepeatable(assignor)
	if members == nil {
		members = g.kafkaOrder(tx.joined)
	}
	in := g.assignorInput(members)
	if homogeneous && !in.Homogeneous {
		assumeHomogeneous(&in, assignor.Name())
	}
	targets, err := g.runAssignor(run, in)
	if err != nil {
		return effects.ServerErrorf("assignor %s failed at epoch %d: %v", assignor.Name(), g.groupEpoch, err)
	}
	changed := 0
	for i := range in.Members {
		id, old, target := in.Members[i].ID, in.Members[i].Target, targets[i]
		switch {
		case id == tx.successor && !g.ctx.Config.Kafka44:
			if target == nil {
				target = old.Shares()
			}
			if tx.formerTarget != nil && sameTarget(tx.formerTarget, target) {
				tx.unwrittenTarget = tx.formerTarget
				continue
			}
		case target == nil || old != nil && sameTarget(g.target[id], target):
			continue
		}
		changed++
		tx.putTargetMember(id, javaorder.RecordOrder(old, target))
	}
	epoch, size := g.groupEpoch, len(g.order)
	tx.putTarget(epoch, g.ctx.Now.UnixMilli())
	tx.OnCommit(func() {
		g.ctx.Emitf(model.Event{Group: g.id, Kind: model.EventTarget, Epoch: epoch},
			"assignor %s gave %d members their target; it changed for %d", assignor.Name(), size, changed)
	})
	return nil
}

// kafkaOrder returns the members in the order of the hash map that Kafka passes to an assignor. Kafka
// inserts the stored members first, and then the one that has just joined.
func (g *Group) kafkaOrder(joined string) []*member {
	members := make([]*member, 0, len(g.order))
	for id, m := range javaorder.All(&g.javaOrder) {
		if id != joined {
			members = append(members, m)
		}
	}
	if m := g.members[joined]; m != nil {
		members = append(members, m)
	}
	return javatext.MapOrder(members, func(m *member) int32 { return javatext.HashCode(m.id) })
}

func (g *Group) assignorInput(members []*member) assignors.ServerInput {
	in := assignors.ServerInput{
		Members:     make([]assignors.ServerMember, 0, len(members)),
		Homogeneous: g.homogeneous(),
		Topics:      make(map[assignors.TopicID]assignors.ServerTopic),
	}
	ids := make(map[string]assignors.TopicID)
	for _, name := range g.subscribedTopics() {
		if t, ok := g.ctx.Metadata.Topic(name); ok {
			ids[name] = t.ID
			in.Topics[t.ID] = assignors.ServerTopic{Name: name, Partitions: t.Partitions, Racks: t.Racks}
		}
	}
	var topics []assignors.TopicID // shared by consecutive members with the same subscription
	for i, m := range members {
		if i == 0 || members[i-1].regex != m.regex || !slices.Equal(members[i-1].topics, m.topics) {
			topics = g.topicIDs(m, ids)
		}
		in.Members = append(in.Members, assignors.ServerMember{
			ID: m.id, InstanceID: m.instanceID, Rack: m.rackID, Topics: topics, Target: g.target[m.id],
		})
	}
	return in
}

// topicIDs returns the existing topics that a member subscribes to, sorted by name.
func (g *Group) topicIDs(m *member, ids map[string]assignors.TopicID) []assignors.TopicID {
	topics := m.topics
	if matches := g.regexMatches(m); len(matches) > 0 {
		topics = names.SortedSet(slices.Concat(topics, matches))
	}
	out := make([]assignors.TopicID, 0, len(topics))
	for _, name := range topics {
		if id, ok := ids[name]; ok {
			out = append(out, id)
		}
	}
	return out
}

// runAssignor returns the new target of each of in.Members, or nil where it is unchanged. Kafka's own
// assignors get the old targets in the order of Kafka's sets.
func (g *Group) runAssignor(a assignors.ServerAssignor, in assignors.ServerInput) ([][]assignors.Share, error) {
	if ordered, ok := a.(assignors.OrderedServerAssignor); ok {
		for i := range in.Members {
			m := &in.Members[i]
			m.Target = g.orderedTarget(m.ID)
		}
		return ordered.AssignOrdered(in)
	}
	targets, err := a.Assign(in)
	if err != nil {
		return nil, err
	}
	shares := make([][]assignors.Share, len(in.Members))
	for i := range in.Members {
		shares[i] = targets[in.Members[i].ID].Shares()
	}
	return shares, nil
}

// sameTarget reports whether shares, in any order, equal a set. It ignores topics without partitions.
func sameTarget(set partitionSet, shares []assignors.Share) bool {
	topics := 0
	for _, s := range shares {
		if len(s.Partitions) == 0 {
			continue
		}
		partitions := s.Partitions
		if !slices.IsSorted(partitions) {
			partitions = sorted.Copy(partitions)
		}
		if !slices.Equal(partitions, set[s.Topic]) {
			return false
		}
		topics++
	}
	for _, partitions := range set {
		if len(partitions) > 0 {
			topics--
		}
	}
	return topics == 0
}
