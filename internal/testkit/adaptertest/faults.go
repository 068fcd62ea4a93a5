package adaptertest

import (
	"time"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// fault is a row of the matrix. The cluster has two brokers. Broker 1 leads the only partition of
// the topic "orders", and coordinates the group.
type fault struct {
	name  string
	roles []role
	// begin starts the fault, and returns the function that ends it, or nil if it takes no time.
	begin func(k *fk.Cluster) (end func())
	// instant faults have no duration.
	instant bool
	// replicas of the topic, if it needs more than one.
	replicas int
}

// durations lie on both sides of the clients' retry budgets, and away from each of them.
var durations = []time.Duration{
	200 * time.Millisecond, 900 * time.Millisecond, 2 * time.Second, 6 * time.Second, 14 * time.Second, 40 * time.Second,
}

var (
	producers   = []role{producer, newProducer}
	members     = []role{idleMember, busyMember, newMember}
	established = []role{producer, idleMember, busyMember}
	everyone    = []role{producer, newProducer, idleMember, busyMember, newMember}
)

var faults = []fault{
	{name: "outage", roles: everyone, begin: func(k *fk.Cluster) func() {
		k.Broker(2).Stop()
		k.Broker(1).Stop()
		return func() { k.Broker(1).Start(); k.Broker(2).Start() }
	}},
	{name: "no leader", roles: everyone, begin: stopLeader},
	{name: "failover", roles: established, replicas: 2, begin: stopLeader},
	{name: "stall", roles: everyone, begin: func(k *fk.Cluster) func() {
		k.Broker(1).Isolate()
		return func() { k.Broker(1).Heal() }
	}},
	{name: "dropped connections", roles: established, instant: true, begin: func(k *fk.Cluster) func() {
		k.DropConnections(clientID)
		return nil
	}},
	{name: "leader move", roles: established, instant: true, replicas: 2, begin: func(k *fk.Cluster) func() {
		k.Topic("orders").MoveLeader(0, 2)
		return nil
	}},
	{name: "coordinator move", roles: []role{idleMember, busyMember}, instant: true, begin: func(k *fk.Cluster) func() {
		k.Group("billing").MoveCoordinator(2)
		return nil
	}},
	{name: "coordinator loading", roles: members,
		begin: failing(fk.CoordinatorLoadInProgress, fk.JoinGroup, fk.SyncGroup, fk.OffsetFetch, fk.OffsetCommit)},
	{name: "no coordinator", roles: members,
		begin: failing(fk.CoordinatorNotAvailable, fk.FindCoordinator, fk.JoinGroup, fk.Heartbeat, fk.OffsetCommit)},
	{name: "commit error", roles: []role{busyMember}, begin: failing(fk.CoordinatorNotAvailable, fk.OffsetCommit)},
	{name: "fetch error", roles: []role{idleMember, newMember}, begin: failing(fk.NotLeaderOrFollower, fk.Fetch)},
	{name: "produce error", roles: []role{producer}, begin: failing(fk.NotEnoughReplicas, fk.Produce)},
	{name: "unknown topic", roles: everyone, begin: failing(fk.UnknownTopicOrPartition, fk.Metadata, fk.Produce, fk.Fetch)},
}

func stopLeader(k *fk.Cluster) func() {
	k.Broker(1).Stop()
	return func() { k.Broker(1).Start() }
}

func failing(code fk.ErrorCode, apis ...fk.API) func(*fk.Cluster) func() {
	return func(k *fk.Cluster) func() {
		var rules []*fk.FaultRule
		for _, api := range apis {
			rule := k.On(api).Optional()
			if api == fk.Metadata { // otherwise the whole request fails
				rule = rule.Topic("orders")
			}
			rules = append(rules, rule.Fail(code))
		}
		return func() {
			for _, rule := range rules {
				rule.Remove()
			}
		}
	}
}
