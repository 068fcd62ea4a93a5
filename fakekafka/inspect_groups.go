package fakekafka

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/ledger"
)

// Groups returns a handle for every group of the cluster or scope, sorted by ID.
func (k *Cluster) Groups() []*Group {
	var ids []string
	b := k.embedded()
	k.b.Look(func() { ids = b.Groups.IDs() })
	ids = slices.DeleteFunc(ids, func(id string) bool { return !k.owns(id) })
	handles := make([]*Group, len(ids))
	for i, id := range ids {
		handles[i] = k.Group(id)
	}
	return handles
}

// PausedClients returns the client IDs that [MemberHandle.Pause] has paused, sorted. A client stays
// paused after its member has been removed from the group.
func (k *Cluster) PausedClients() []string { return k.embedded().Faults.PausedClients() }

// PartitionLag is a group's progress on one partition.
type PartitionLag struct {
	Topic     string
	Partition int32
	Committed int64 // the committed offset, or the start offset of a share group; -1 for none
	EndOffset int64
	Lag       int64
}

// LagByPartition returns the terms of [Group.Lag], sorted by topic and partition.
func (g *Group) LagByPartition() (lags []PartitionLag) {
	g.k.b.Look(func() {
		if s, ok := g.k.b.GroupState(g.id); ok {
			lags, _ = g.partitionLags(s)
		}
	})
	return lags
}

// partitionLags covers every existing partition that the group subscribes to by name, owns or has
// committed. ok is false if the group names no partition yet. It runs on the control loop.
func (g *Group) partitionLags(s GroupState) (lags []PartitionLag, ok bool) {
	type key struct {
		topic     string
		partition int32
	}
	committed, subscribed := map[key]int64{}, map[string]bool{}
	for _, m := range s.Members {
		for _, topic := range m.Subscribed {
			subscribed[topic] = true
		}
		for topic, partitions := range m.Owned {
			for _, p := range partitions {
				committed[key{topic, p}] = -1
			}
		}
	}
	for topic := range subscribed { // during a rebalance they may have no owner
		n, _ := g.k.b.Partitions(topic)
		for p := range n {
			committed[key{topic, p}] = -1
		}
	}
	if s.Protocol == "share" {
		for topic, partitions := range g.k.embedded().Groups.ShardOf(g.id).SharePartitions(g.id) {
			for _, p := range partitions {
				committed[key{topic, p}] = -1
			}
		}
	}
	if len(committed)+len(s.Offsets) == 0 {
		return nil, false
	}
	for _, p := range g.released(s) {
		committed[key{p.Topic, p.Partition}] = -1
	}
	for _, o := range s.Offsets {
		committed[key{o.Topic, o.Partition}] = o.Offset
	}
	for k, offset := range committed {
		start, end, ok := g.k.b.LogEnds(k.topic, k.partition)
		if !ok {
			continue
		}
		l := PartitionLag{Topic: k.topic, Partition: k.partition, Committed: offset, EndOffset: end}
		from := g.surviving(k.topic, k.partition, offset)
		if s.Protocol == "share" {
			if first, unfinished, next, ok := g.k.embedded().Shares.Progress(g.id, k.topic, k.partition); ok {
				l.Committed, l.Lag, from = first, unfinished, next
			}
		}
		if from = max(from, start); from < end && !g.k.b.OnlyMarkers(k.topic, k.partition, from) {
			l.Lag += end - from
		}
		lags = append(lags, l)
	}
	slices.SortFunc(lags, func(a, b PartitionLag) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return lags, true
}

// surviving lowers a committed offset to the point at which a truncation has since cut the log.
func (g *Group) surviving(topic string, partition int32, committed int64) int64 {
	if g.k.IsReal() {
		return committed
	}
	lg, _ := g.k.embedded().Groups.Ledger().Group(g.id)
	return lg.Surviving(ledger.TopicPartition{Topic: topic, Partition: partition}, committed)
}
