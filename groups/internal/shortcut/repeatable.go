package shortcut

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Repeatable makes one of Kafka's assignors take members in the given order, and topics by name.
// These assignors otherwise depend on the order of member IDs and topic IDs, which are random. The
// result is one that Kafka gives for some choice of IDs.
func Repeatable(a assignors.OrderedServerAssignor) assignors.ServerAssignor {
	return repeatableAssignor{a}
}

type repeatableAssignor struct {
	assignors.OrderedServerAssignor
}

func (a repeatableAssignor) AssignOrdered(in assignors.ServerInput) ([][]assignors.Share, error) {
	in.Members = slices.Clone(in.Members)
	if a.Name() == "range" { // it sorts the members by ID
		for i := range in.Members {
			in.Members[i].ID = fmt.Sprintf("%010d", i)
		}
	}
	if a.Name() != "uniform" { // range assigns each topic separately
		return a.OrderedServerAssignor.AssignOrdered(in)
	}
	forward, back := permuteByName(in.Topics)
	if len(forward) == 0 {
		return a.OrderedServerAssignor.AssignOrdered(in)
	}
	in.Topics = permuteKeys(forward, in.Topics)
	var original, permuted []assignors.TopicID
	for i := range in.Members {
		m := &in.Members[i]
		if !slices.Equal(m.Topics, original) {
			original, permuted = m.Topics, make([]assignors.TopicID, len(m.Topics))
			for j, id := range original {
				permuted[j] = forward.apply(id)
			}
		}
		m.Topics, m.Target = permuted, permuteKeys(forward, m.Target)
	}
	targets, err := a.OrderedServerAssignor.AssignOrdered(in)
	for i, shares := range targets {
		if len(shares) == 0 {
			continue
		}
		target := make(assignors.Partitions, len(shares))
		for _, s := range shares {
			target[back.apply(s.Topic)] = s.Partitions
		}
		targets[i] = target.Shares()
	}
	return targets, err
}

// topicPermutation exchanges topic IDs. IDs that it does not list stay as they are.
type topicPermutation map[assignors.TopicID]assignors.TopicID

func (p topicPermutation) apply(id assignors.TopicID) assignors.TopicID {
	if to, ok := p[id]; ok {
		return to
	}
	return id
}

// permuteByName returns the permutation after which IDs sort as names do, and its inverse.
func permuteByName(topics map[assignors.TopicID]assignors.ServerTopic) (forward, back topicPermutation) {
	all := make(assignors.Partitions, len(topics))
	for id := range topics {
		all[id] = []int32{0}
	}
	byID := all.Shares() // in the assignors' order of IDs
	byName := sorted.CopyFunc(byID, func(a, b assignors.Share) int {
		return cmp.Compare(topics[a.Topic].Name, topics[b.Topic].Name)
	})
	forward, back = topicPermutation{}, topicPermutation{}
	for i := range byID {
		if from, to := byName[i].Topic, byID[i].Topic; from != to {
			forward[from], back[to] = to, from
		}
	}
	return forward, back
}

func permuteKeys[M ~map[assignors.TopicID]V, V any](p topicPermutation, m M) M {
	if m == nil {
		return nil
	}
	out := make(M, len(m))
	for id, v := range m {
		out[p.apply(id)] = v
	}
	return out
}
