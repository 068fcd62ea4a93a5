package kfake

import (
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
)

// AddNode starts another broker and returns its node ID and port. A negative nodeID takes the one
// after the highest, and a port below 1 takes a free one. No partition moves to the broker.
// kfake also elects new leaders. For that, call [Cluster.ShufflePartitionLeaders] afterwards.
func (c *Cluster) AddNode(nodeID int32, port int) (int32, int, error) {
	defer c.lockMembership()()
	id := int(nodeID)
	if id < 0 {
		id = slices.Max(c.k.NodeIDs()) + 1
	}
	b := c.k.Broker(id)
	if err := b.Add(loopback(max(port, 0))); err != nil {
		return int32(id), port, err
	}
	_, bound, _ := net.SplitHostPort(b.Addr())
	port, err := strconv.Atoi(bound)
	return int32(id), port, err
}

// RemoveNode moves a broker's partitions to the others and stops it. It returns an error for an
// unknown node ID and for the last broker.
func (c *Cluster) RemoveNode(nodeID int32) error {
	defer c.lockMembership()()
	return c.k.Broker(int(nodeID)).Remove()
}

func (c *Cluster) lockMembership() (unlock func()) {
	c.membership <- struct{}{}
	c.createCoordinators()
	return func() { <-c.membership }
}

// createCoordinators creates both coordinator topics before the brokers change. They then have the
// same leaders, so that a key has one coordinator for groups and transactions, as in kfake.
func (c *Cluster) createCoordinators() {
	c.k.Group("").Coordinator()
	c.k.Transaction("").Coordinator()
}

// CoordinatorFor returns the node ID of the coordinator of a group or transactional ID.
func (c *Cluster) CoordinatorFor(key string) int32 {
	if txn := c.k.Transaction(key); txn.State().State != "" {
		return int32(txn.Coordinator())
	}
	return int32(c.k.Group(key).Coordinator())
}

// RehashCoordinators moves every group and transactional ID to another broker, if there is one.
func (c *Cluster) RehashCoordinators() {
	defer c.lockMembership()()
	groups, transactions := c.k.Topic("__consumer_offsets"), c.k.Topic("__transaction_state")
	nodes := c.k.NodeIDs()
	for p := range int32(max(groups.Partitions(), transactions.Partitions())) {
		to := otherNode(nodes, groups.Leader(p))
		// A move fails only if the test has stopped the broker or given the topics different sizes.
		_, _ = groups.MoveLeader(p, to), transactions.MoveLeader(p, to)
	}
}

// otherNode returns a random node ID, which is current only if there is no other.
func otherNode(nodes []int, current int) int {
	others := slices.DeleteFunc(slices.Clone(nodes), func(id int) bool { return id == current })
	if len(others) == 0 {
		return current
	}
	return others[rand.IntN(len(others))]
}

// LeaderFor returns the node ID of a partition's leader, or -1 if there is no such partition.
func (c *Cluster) LeaderFor(topic string, partition int32) int32 {
	return int32(c.k.Topic(topic).Leader(partition))
}

// MoveTopicPartition makes a broker the leader of a partition. The leader epoch increases even if
// the broker is already the leader.
func (c *Cluster) MoveTopicPartition(topic string, partition, nodeID int32) error {
	t := c.k.Topic(topic)
	if nodeID >= 0 && t.Leader(partition) == int(nodeID) {
		return t.BumpLeaderEpoch(partition)
	}
	return t.MoveLeader(partition, int(nodeID))
}

// ShufflePartitionLeaders gives every partition a random leader and the next leader epoch.
func (c *Cluster) ShufflePartitionLeaders() {
	nodes := c.k.NodeIDs()
	for _, t := range c.userTopics() {
		for _, p := range t.Partitions {
			// It fails only if the topic or the broker has gone meanwhile.
			_ = c.MoveTopicPartition(t.Name, p.Partition, int32(nodes[rand.IntN(len(nodes))]))
		}
	}
}

// SetFollowers lets brokers besides the leader serve a partition's fetches. As in Kafka, every
// replica already does, and no other broker can. The call therefore changes nothing, and logs an error
// for a follower that is not a replica. By default a partition has three replicas.
func (c *Cluster) SetFollowers(topic string, partition int32, followers []int32) {
	if c.PartitionInfo(topic, partition) == nil {
		return
	}
	t := c.k.Topic(topic)
	replicas := append(t.Followers(partition), t.Leader(partition))
	for _, node := range followers {
		if !slices.Contains(replicas, int(node)) {
			c.cfg.log().Logf(LogLevelError, "kfake: SetFollowers: broker %d rejects fetches of %s-%d, because only the replicas %v serve them; choose a replica, or raise default.replication.factor",
				node, topic, partition, replicas)
		}
	}
}
