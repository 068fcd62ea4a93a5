//go:build long

package oracle

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// description is a group as Kafka's admin requests describe it. No callback tells a client that a
// rebalance is over, so the test uses it to know when the callbacks are complete, and to count the
// epochs of a KIP-848 group. Owners never come from it.
type description struct {
	consumer bool // a KIP-848 group
	state    string
	epoch    int32
	members  []describedMember
}

type describedMember struct {
	id, name   string
	topics     []string
	regex      bool
	partitions []partition
	behind     bool // it has not reached the group's epoch
}

func (w *world) describe() (description, error) {
	ctx, cancel := context.WithTimeout(context.Background(), *limit)
	defer cancel()
	if w.anyMember(isKIP848) {
		if d, err := w.describeConsumerGroup(ctx); err != kerr.GroupIDNotFound {
			return d, err
		}
	}
	return w.describeClassicGroup(ctx)
}

func (w *world) describeConsumerGroup(ctx context.Context) (description, error) {
	resp, err := (&kmsg.ConsumerGroupDescribeRequest{Groups: []string{w.g.ID()}}).RequestWith(ctx, w.admin)
	if err != nil {
		return description{}, err
	}
	g := resp.Groups[0]
	d := description{consumer: true, state: g.State, epoch: g.Epoch}
	for _, m := range g.Members {
		assigned := map[string][]int32{}
		for _, t := range m.Assignment.TopicPartitions {
			assigned[t.Topic] = append(assigned[t.Topic], t.Partitions...)
		}
		d.members = append(d.members, describedMember{
			m.MemberID, memberName(m.ClientID), m.SubscribedTopics, m.SubscribedTopicRegex != nil && *m.SubscribedTopicRegex != "",
			flatten(assigned), m.MemberEpoch != g.Epoch,
		})
	}
	return d, kerr.ErrorForCode(g.ErrorCode)
}

func (w *world) describeClassicGroup(ctx context.Context) (description, error) {
	resp, err := (&kmsg.DescribeGroupsRequest{Groups: []string{w.g.ID()}}).RequestWith(ctx, w.admin)
	if err != nil {
		return description{}, err
	}
	g := resp.Groups[0]
	if g.ErrorCode == kerr.GroupIDNotFound.Code { // it does not exist, or is still a KIP-848 group
		d, err := w.describeConsumerGroup(ctx)
		if err == kerr.GroupIDNotFound {
			return description{}, nil
		}
		return d, err
	}
	d := description{state: g.State}
	for _, m := range g.Members {
		// Both are empty, and so do not decode, unless the group is stable.
		var subscription kmsg.ConsumerMemberMetadata
		var assignment kmsg.ConsumerMemberAssignment
		_, _ = subscription.ReadFrom(m.ProtocolMetadata), assignment.ReadFrom(m.MemberAssignment)
		assigned := map[string][]int32{}
		for _, t := range assignment.Topics {
			assigned[t.Topic] = append(assigned[t.Topic], t.Partitions...)
		}
		d.members = append(d.members, describedMember{
			id: m.MemberID, name: memberName(m.ClientID), topics: subscription.Topics, partitions: flatten(assigned),
		})
	}
	return d, kerr.ErrorForCode(g.ErrorCode)
}

// settle waits until the clients' callbacks have reported the group's final assignment.
func (w *world) settle() (d description) {
	w.t.Helper()
	w.await("the group to settle", func() (why string) {
		if w.rec.locked(func() { why = w.incomplete() }); why != "" {
			return why
		}
		var err error
		if d, err = w.describe(); err != nil {
			return err.Error()
		}
		w.rec.locked(func() { why = cmp.Or(w.incomplete(), w.differsFrom(d)) })
		return why
	})
	return d
}

// incomplete explains why the callbacks so far cannot be those of a final assignment.
func (w *world) incomplete() string {
	for _, m := range w.members {
		if !m.joined && isClassic(m) {
			return m.name + " has no assignment"
		}
	}
	for p, names := range w.subscribers() {
		owner := w.rec.owners[p]
		if !slices.Contains(names, owner) && (owner != "" || len(names) > 0) || w.rec.inherited[p] {
			return fmt.Sprintf("%s has the owner %q and the subscribers %v", p, owner, names)
		}
	}
	return ""
}

func (w *world) differsFrom(d description) string {
	if len(d.members) != len(w.members) || len(d.members) > 0 && (d.state != "Stable" || d.consumer != w.anyMember(isKIP848)) {
		return fmt.Sprintf("the group is %+v", d)
	}
	for _, m := range w.members {
		i := slices.IndexFunc(d.members, func(dm describedMember) bool { return dm.name == m.name })
		if i < 0 || d.members[i].behind || !m.holdsExactly(d.members[i].partitions) ||
			!slices.Equal(d.members[i].partitions, w.rec.ownedBy(m.name)) {
			return fmt.Sprintf("%s holds %v, and the group is %+v", m.name, sorted(m.holds), d)
		}
		for _, topic := range w.topics {
			if dm := d.members[i]; !dm.regex && slices.Contains(dm.topics, topic) != m.subscribes(topic) {
				return fmt.Sprintf("%s still subscribes to %v", m.name, dm.topics)
			}
		}
	}
	return ""
}

// awaitDescribed waits until the coordinator has n members.
func (w *world) awaitDescribed(n int) {
	w.await(fmt.Sprint(n, " members"), func() string {
		if d, err := w.describe(); err != nil || len(d.members) != n {
			return fmt.Sprintf("the group is %+v, error %v", d, err)
		}
		return ""
	})
}

// removeClosed removes a closed client's member if it is still in the group, as an operator would. A
// static member does not leave. Neither does librdkafka if it closes while it does not consider its
// coordinator to be up (rd_kafka_cgrp_consumer_leave).
func (w *world) removeClosed(m *member) {
	d, err := w.describe()
	w.must(err)
	for _, dm := range d.members {
		if dm.name == m.name {
			w.do(nil, "remove %s with an admin request", m.name)
			req := kmsg.LeaveGroupRequest{Group: w.g.ID(), Members: []kmsg.LeaveGroupRequestMember{{MemberID: dm.id}}}
			_, err := req.RequestWith(context.Background(), w.admin)
			w.must(err)
		}
	}
}

// stopStatic closes a static member's client. Under KIP-848 the member can be replaced only after a
// heartbeat with the epoch -2, so the test sends that if the client has not; see removeClosed.
func (w *world) stopStatic(m *member) {
	w.stopClient(m)
	d, err := w.describe()
	w.must(err)
	for _, dm := range d.members {
		if dm.name == m.name && isKIP848(m) && !dm.behind {
			w.do(nil, "send the last heartbeat for %s", m.name)
			req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
			req.Group, req.MemberID, req.InstanceID, req.MemberEpoch = w.g.ID(), dm.id, &m.name, -2
			cl := w.newFranz(w.k.Bootstrap(), kgo.Dialer(w.dial), kgo.ClientID(m.clientID))
			_, err := req.RequestWith(context.Background(), cl)
			cl.Close()
			w.must(err)
		}
	}
}

// rebalances says how many separate rebalances a change caused.
type rebalances int

const (
	none rebalances = iota
	one
	unknown // perhaps several
)

// countRebalances needs the record's lock.
func (w *world) countRebalances(now description) rebalances {
	switch {
	case len(w.members) == 0:
		return one
	case now.consumer && w.last.consumer:
		return min(rebalances(now.epoch-w.last.epoch), unknown)
	case now.consumer && !w.anyMember(func(m *member) bool { return m.topics == nil }):
		return one // the first KIP-848 member joined, and no regex had to be resolved
	case now.consumer || w.last.consumer:
		return unknown
	}
	rounds := w.rec.rounds[w.members[0].name]
	if w.anyMember(func(m *member) bool { return w.rec.rounds[m.name] != rounds }) {
		return unknown
	}
	handedOver := func(m move) bool { return m.to != "" && w.rec.acquiredIn[m.partition] == 2 }
	if rounds == 2 && w.protocol == cooperative && slices.ContainsFunc(w.rec.moves(), handedOver) {
		return one
	}
	return min(rebalances(rounds), unknown)
}
