package realkafka

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/core/backend"
)

const errNoGroup = notFoundError("no such group")

func (c *cluster) GroupState(id string) (s groups.State, ok bool) {
	err := c.retry(func(ctx context.Context) (err error) {
		if s, err = c.classicGroup(ctx, id); errors.Is(err, errNoGroup) {
			s, err = c.consumerGroup(ctx, id)
		}
		if err != nil {
			return firstShardError(err)
		}
		offsets, err := c.admin.FetchOffsets(ctx, id)
		for _, o := range offsets.Sorted() {
			if o.At >= 0 {
				s.Offsets = append(s.Offsets, groups.CommittedOffset{
					Topic: o.Topic, Partition: o.Partition, Offset: o.At, LeaderEpoch: o.LeaderEpoch, Metadata: o.Metadata, ProducerID: -1,
				})
			}
		}
		return cmp.Or(err, offsets.Error())
	})
	return s, c.found(err)
}

// firstShardError exposes Kafka's error, so that retry can classify it.
func firstShardError(err error) error {
	var shards *kadm.ShardErrors
	if errors.As(err, &shards) && len(shards.Errs) > 0 {
		return shards.Errs[0].Err
	}
	return err
}

// Unled returns false, because GroupState waits for the coordinator.
func (c *cluster) Unled(string) bool { return false }

// UnsupportedGroup finds a share group or streams group, which GroupState does not describe. It asks
// only the group's coordinator, because another broker may be down.
func (c *cluster) UnsupportedGroup(id string) (kind string, hasMembers bool) {
	if !c.consumerGroups {
		return "", false
	}
	c.found(c.retry(func(ctx context.Context) error {
		coordinator := c.admin.FindGroupCoordinators(ctx, id)[id]
		if coordinator.Err != nil {
			return coordinator.Err
		}
		req := kmsg.NewPtrListGroupsRequest()
		req.TypesFilter = []string{"share", "streams"}
		resp, err := req.RequestWith(ctx, c.broker(coordinator.NodeID, probeTimeout))
		if err != nil {
			return err
		}
		for _, g := range resp.Groups {
			if g.Group == id && slices.Contains(req.TypesFilter, g.GroupType) { // old versions have no filter
				kind, hasMembers = g.GroupType, g.GroupState != "Empty"
			}
		}
		return kerr.ErrorForCode(resp.ErrorCode)
	}))
	return kind, hasMembers
}

// VisibleTopics returns the sorted topics that this connection has created, unless ACLs may hide
// them from a group.
func (c *cluster) VisibleTopics() []string {
	if c.mayHaveACLs() {
		return nil
	}
	return c.createdTopics()
}

// askForAuthorizer returns true unless the cluster responds that it has no authorizer.
func (c *cluster) askForAuthorizer() bool {
	req := kmsg.NewPtrDescribeACLsRequest()
	req.ResourceType, req.ResourcePatternType = kmsg.ACLResourceTypeCluster, kmsg.ACLResourcePatternTypeAny
	req.Operation, req.PermissionType = kmsg.ACLOperationAny, kmsg.ACLPermissionTypeAny
	err := c.retry(func(ctx context.Context) error {
		resp, err := req.RequestWith(ctx, c.client)
		if err != nil {
			return err
		}
		return kerr.ErrorForCode(resp.ErrorCode)
	})
	return !errors.Is(err, kerr.SecurityDisabled)
}

func (c *cluster) classicGroup(ctx context.Context, id string) (groups.State, error) {
	described, err := c.admin.DescribeGroups(ctx, id)
	g := described[id]
	if errors.Is(g.Err, kerr.GroupIDNotFound) || g.Err == nil && g.State == "Dead" {
		return groups.State{}, errNoGroup
	}
	s := groups.State{ID: id, Protocol: "classic", Type: g.ProtocolType, State: g.State, Assignor: g.Protocol}
	for _, m := range g.Members {
		member := groups.MemberState{
			ID: m.MemberID, ClientID: m.ClientID, DescribedClientID: m.ClientID, InstanceID: orEmpty(m.InstanceID), Host: m.ClientHost, Protocol: "classic",
		}
		if join, ok := m.Join.AsConsumer(); ok {
			member.Subscribed = slices.Sorted(slices.Values(join.Topics))
		}
		if assigned, ok := m.Assigned.AsConsumer(); ok {
			member.Owned = map[string][]int32{}
			for _, t := range assigned.Topics {
				member.Owned[t.Topic] = slices.Sorted(slices.Values(t.Partitions))
			}
			member.Target = member.Owned
			member.Revoking = revoking(m, member.Owned, g.Protocol)
		}
		s.Members = append(s.Members, member)
	}
	return s, cmp.Or(err, g.Err)
}

// revoking returns what a cooperative member owned when it joined and was not assigned again.
// Kafka calls the group stable between the two rounds, although those partitions have no owner.
func revoking(m kadm.DescribedGroupMember, assigned map[string][]int32, assignor string) map[string][]int32 {
	join, ok := m.Join.AsConsumer()
	if !ok || assignor != "cooperative-sticky" {
		return nil
	}
	lost := map[string][]int32{}
	for _, t := range join.OwnedPartitions {
		for _, p := range t.Partitions {
			if _, kept := slices.BinarySearch(assigned[t.Topic], p); !kept {
				lost[t.Topic] = append(lost[t.Topic], p)
			}
		}
	}
	return lost
}

func (c *cluster) consumerGroup(ctx context.Context, id string) (groups.State, error) {
	if !c.consumerGroups {
		return groups.State{}, errNoGroup
	}
	described, err := c.admin.DescribeConsumerGroups(ctx, id)
	g := described[id]
	if errors.Is(g.Err, kerr.GroupIDNotFound) || errors.Is(g.Err, kerr.UnsupportedVersion) {
		return groups.State{}, errNoGroup
	}
	s := groups.State{ID: id, Protocol: "consumer", Type: "consumer", State: g.State, Epoch: g.Epoch, AssignmentEpoch: g.AssignmentEpoch, Assignor: g.AssignorName}
	for _, m := range g.Members {
		s.Members = append(s.Members, groups.MemberState{
			ID: m.MemberID, ClientID: m.ClientID, DescribedClientID: m.ClientID, InstanceID: orEmpty(m.InstanceID), Host: m.ClientHost,
			Protocol: "consumer", Epoch: m.MemberEpoch, Subscribed: slices.Sorted(slices.Values(m.SubscribedTopics)),
			SubscribedRegex: orEmpty(m.SubscribedTopicRegex),
			Owned:           partitionLists(m.Assignment), Target: partitionLists(m.TargetAssignment),
		})
	}
	return s, cmp.Or(err, g.Err)
}

func partitionLists(set kadm.TopicsSet) map[string][]int32 {
	lists := map[string][]int32{}
	for topic, partitions := range set {
		lists[topic] = slices.Sorted(maps.Keys(partitions))
	}
	return lists
}

func orEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

func (c *cluster) SetCommitted(group, topic string, offsets map[int32]int64) error {
	var commit kadm.Offsets
	for partition, offset := range offsets {
		commit.AddOffset(topic, partition, offset, -1)
	}
	if err := c.checkOurs(topic, 0); err != nil {
		return err
	}
	err := c.retry(func(ctx context.Context) error { return c.admin.CommitAllOffsets(ctx, group, commit) })
	if errors.Is(err, kerr.UnknownMemberID) {
		return backend.ErrGroupNotEmpty
	}
	return err
}
