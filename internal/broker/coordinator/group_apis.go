package coordinator

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
)

// The handlers only route requests to shards; the rules are in package groups. Most APIs name one
// group, and need nothing but toGroup.

func (co *Groups) offsetCommit(r *transport.Request) (protocol.Response, error) {
	if r.Version == 0 {
		return co.rejectZooKeeperOffsets(r)
	}
	return co.toGroup(r)
}

// The handlers below serve requests for several groups, which they split. OffsetFetch is split by
// group and keeps the request's order. The others are split by shard (see byShard).

func (co *Groups) offsetFetch(r *transport.Request) (protocol.Response, error) {
	if r.Version == 0 {
		return co.rejectZooKeeperOffsets(r)
	}
	req := r.Body.(*kmsg.OffsetFetchRequest)
	if r.Version < 8 {
		return co.toGroup(r)
	}
	return eventloop.Call(co.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.OffsetFetchResponse)
		for _, g := range req.Groups {
			one := *req
			one.Groups = []kmsg.OffsetFetchRequestGroup{g}
			resp.Groups = append(resp.Groups, co.ask(r, g.Group, &one).(*kmsg.OffsetFetchResponse).Groups...)
		}
		return resp
	})
}

func (co *Groups) describeGroups(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.DescribeGroupsRequest)
	return eventloop.Call(co.Loop, func() protocol.Response {
		resp, part := req.ResponseKind().(*kmsg.DescribeGroupsResponse), *req
		for _, part.Groups = range co.byShard(r.NodeID, req.Groups) {
			resp.Groups = append(resp.Groups, co.ask(r, part.Groups[0], &part).(*kmsg.DescribeGroupsResponse).Groups...)
		}
		for i := range resp.Groups {
			co.hideInClassicGroup(&resp.Groups[i])
		}
		return resp
	})
}

func (co *Groups) consumerGroupDescribe(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.ConsumerGroupDescribeRequest)
	return eventloop.Call(co.Loop, func() protocol.Response {
		resp, part := req.ResponseKind().(*kmsg.ConsumerGroupDescribeResponse), *req
		var empty [][]string // an empty ID is rejected first
		var named []string
		for _, g := range req.Groups {
			if g == "" {
				empty = append(empty, []string{g})
			} else {
				named = append(named, g)
			}
		}
		for _, part.Groups = range append(empty, co.byShard(r.NodeID, named)...) {
			resp.Groups = append(resp.Groups, co.ask(r, part.Groups[0], &part).(*kmsg.ConsumerGroupDescribeResponse).Groups...)
		}
		for i := range resp.Groups {
			co.hideInConsumerGroup(&resp.Groups[i])
		}
		return resp
	})
}

// deleteGroups deletes the groups of each partition in the iteration order of Kafka's hash set. A
// group that is listed twice is deleted once.
func (co *Groups) deleteGroups(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.DeleteGroupsRequest)
	return eventloop.Call(co.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.DeleteGroupsResponse)
		done := make(map[string]bool, len(req.Groups))
		var names []string
		for _, g := range req.Groups {
			if !done[g] {
				names = append(names, g)
			}
			done[g] = true
		}
		part := *req
		for _, ids := range co.byShard(r.NodeID, names) {
			part.Groups = javatext.SetOrder(ids, javatext.HashCode)
			resp.Groups = append(resp.Groups, co.ask(r, ids[0], &part).(*kmsg.DeleteGroupsResponse).Groups...)
		}
		return resp
	})
}

// listGroups lists the groups that this broker coordinates. It visits the partitions in the
// iteration order of Kafka's map of coordinators.
func (co *Groups) listGroups(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.ListGroupsRequest)
	return eventloop.Call(co.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.ListGroupsResponse)
		anyState := *req
		anyState.StatesFilter = nil // it applies to the visible state, which a shard does not know
		mine := slices.DeleteFunc(sorted.Keys(co.shards), func(p int32) bool { return co.shards[p].node != r.NodeID })
		for _, p := range javatext.ConcurrentMapOrder(mine, offsetsPartitionHash) {
			part := co.askShard(r, co.shards[p], &anyState).(*kmsg.ListGroupsResponse)
			if part.ErrorCode != 0 {
				resp.ErrorCode = part.ErrorCode
			}
			for _, g := range part.Groups {
				if g.GroupState = co.visibleState(g.Group, g.GroupState); groupstate.InFilter(req.StatesFilter, g.GroupState) {
					resp.Groups = append(resp.Groups, g)
				}
			}
		}
		return resp
	})
}

// consumerEnabled reports whether group.version and group.coordinator.rebalance.protocols enable
// the KIP-848 APIs. Kafka checks this before it finds the group. Releases before 4.0 have only the
// config.
func (co *Groups) consumerEnabled() bool {
	_, hasFeature := co.Meta.Feature("group.version")
	return co.consumerProtocol && (!hasFeature || co.Meta.Finalized("group.version") > 0)
}
