// Package shareassign computes the assignment of a share group (KIP-932).
//
// Like Kafka's "simple" assignor, it gives each partition to the fewest members that leave no
// member idle, balances the members, and keeps earlier assignments where it can.
package shareassign

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Partitions lists partitions by topic name, in ascending order.
type Partitions = map[string][]int32

// Member is the input for one member.
type Member struct {
	Topics   []string // sorted
	Previous Partitions
}

type partition struct {
	topic string
	index int32
}

// Assign returns each member's partitions. If the subscriptions differ, it balances each topic
// separately.
func Assign(members []Member, assignable Partitions) []Partitions {
	result, subscribers, uniform := make([]Partitions, len(members)), map[string][]int{}, true
	for i, m := range members {
		result[i] = Partitions{}
		uniform = uniform && slices.Equal(m.Topics, members[0].Topics)
		for _, topic := range m.Topics {
			subscribers[topic] = append(subscribers[topic], i)
		}
	}
	topics, size := sorted.Keys(subscribers), 1
	if uniform {
		size = max(1, len(topics))
	}
	for topics := range slices.Chunk(topics, size) {
		var previous [][]partition
		for _, i := range subscribers[topics[0]] {
			previous = append(previous, flatten(members[i].Previous, topics))
		}
		for j, list := range spread(flatten(assignable, topics), previous) {
			target := result[subscribers[topics[0]][j]]
			for _, p := range list {
				target[p.topic] = append(target[p.topic], p.index)
			}
		}
	}
	for _, target := range result {
		for _, indexes := range target {
			sorted.Sort(indexes)
		}
	}
	return result
}

func flatten(set Partitions, topics []string) (all []partition) {
	for _, topic := range topics {
		for _, index := range set[topic] {
			all = append(all, partition{topic, index})
		}
	}
	return all
}

// spread distributes partitions among members that may all read them. It works in rounds, and in
// round n a member gets its nth partition.
func spread(all []partition, previous [][]partition) [][]partition {
	result := make([][]partition, len(previous))
	if len(all) == 0 {
		return result
	}
	membersPerPartition := (len(previous) + len(all) - 1) / len(all)
	capacity := make(map[partition]int, len(all))
	for _, p := range all {
		capacity[p] = membersPerPartition
	}
	take := func(i int, p partition) bool {
		if capacity[p] == 0 || membersPerPartition > 1 && slices.Contains(result[i], p) {
			return false
		}
		capacity[p]--
		result[i] = append(result[i], p)
		return true
	}
	keep := func(i int) (ok bool) {
		for n := len(previous[i]) - 1; n >= 0 && !ok; n-- {
			ok, previous[i] = take(i, previous[i][n]), previous[i][:n]
		}
		return ok
	}
	fill := func(i int) bool {
		for len(all) > 0 && capacity[all[0]] == 0 {
			all = all[1:]
		}
		return slices.ContainsFunc(all, func(p partition) bool { return take(i, p) })
	}
	quota, extra := membersPerPartition*len(all)/len(previous), membersPerPartition*len(all)%len(previous)
	for _, give := range []func(int) bool{keep, fill} {
		for round := range quota + 1 {
			for i := range result {
				if len(result[i]) == round && (round < quota || extra > 0) && give(i) && round == quota {
					extra--
				}
			}
		}
	}
	return result
}
