// Package groupstate names the protocols and states of a [model.State], and says when a group has
// finished a rebalance.
package groupstate

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// The protocols of groups and members.
const (
	Classic  = "classic"
	Consumer = "consumer"
	Share    = "share"
	Streams  = "streams"
)

// The states of groups and members.
const (
	Stable              = "Stable"
	PreparingRebalance  = "PreparingRebalance"
	CompletingRebalance = "CompletingRebalance"
	Reconciling         = "Reconciling"

	Joining             = "Joining"
	Syncing             = "Syncing"
	UnrevokedPartitions = "UnrevokedPartitions"
	UnrevokedTasks      = "UnrevokedTasks"
)

// InFilter reports whether the state filter of a ListGroups request accepts a state.
func InFilter(filter []string, state string) bool {
	return len(filter) == 0 || slices.ContainsFunc(filter, func(f string) bool { return strings.EqualFold(strings.TrimSpace(f), state) })
}

// Settled reports whether the coordinator and all members agree on an assignment.
func Settled(s model.State) bool {
	return s.State == Stable && !slices.ContainsFunc(s.Members, Unsettled)
}

// Unsettled reports whether a member has yet to request or confirm its assignment.
func Unsettled(m model.MemberState) bool {
	if len(m.Revoking) > 0 || m.State == Syncing || m.State == Joining {
		return true
	}
	return m.Protocol == Consumer && !SamePartitions(m.Target, m.Owned)
}

// ShowsJoins reports whether a snapshot shows which members have joined or synced. That of a real cluster
// does not, because DescribeGroups has no state for a member.
func ShowsJoins(s model.State) bool { return len(s.Members) == 0 || s.Members[0].State != "" }

// SamePartitions compares two sets. A topic without partitions counts as absent.
func SamePartitions(a, b map[string][]int32) bool { return within(a, b) && within(b, a) }

// Without returns the partitions of a that are not in b.
func Without(a, b map[string][]int32) map[string][]int32 {
	rest := map[string][]int32{}
	for topic, partitions := range a {
		excluded := sorted.Copy(b[topic])
		for _, p := range partitions {
			if _, ok := slices.BinarySearch(excluded, p); !ok {
				rest[topic] = append(rest[topic], p)
			}
		}
	}
	return rest
}

func within(a, b map[string][]int32) bool {
	for topic, partitions := range a {
		if !slices.Equal(partitions, b[topic]) && !slices.Equal(sorted.Copy(partitions), sorted.Copy(b[topic])) {
			return false
		}
	}
	return true
}

// IsStreams reports whether the group belongs to a Kafka Streams application.
func IsStreams(s model.State) bool { return s.Protocol == Streams || s.Assignor == "stream" }

// StaysAtClose reports whether a member with this instance ID is not meant to leave when its client closes.
func StaysAtClose(s model.State, instance string) bool {
	return instance != "" || (s.Protocol == Classic && IsStreams(s))
}
