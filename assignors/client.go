package assignors

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"sort"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Topic describes a topic to an assignor.
type Topic struct {
	Partitions int32
	// Racks lists the racks of each partition's replicas. It is nil if no broker has a rack.
	Racks [][]string
	// ID orders topics for server-side assignors. If no topic has an ID, they are ordered by name.
	ID TopicID
}

// Member is a member of a Group, with its subscription.
type Member struct {
	ID string
	// InstanceID is the group.instance.id of a static member, or nil.
	InstanceID *string
	Subscription
}

// Group is the input from which the leader of a classic group computes an assignment.
type Group struct {
	// Topics holds the cluster's topics by name. Subscriptions to other topics are ignored.
	Topics map[string]Topic
	// Members lists the members in any order.
	Members []Member
	// Left lists the members that left since the last round. Only Explain uses it.
	Left []Member
	// LedGeneration is the highest generation that this leader has seen, or 0. As in Java, the
	// sticky assignors give lower priority to claims from older generations.
	LedGeneration int32
}

// Assignor is a stateless client-side assignor. Its result does not depend on the order of the
// members or of their owned partitions.
type Assignor interface {
	// Name returns the protocol name that members send in JoinGroup for this assignor
	// (partition.assignment.strategy).
	Name() string
	// Assign returns a non-nil list for every member, sorted by topic and partition.
	Assign(Group) (map[string][]TopicPartition, error)
}

// round holds the state of one client-side assignment. It refers to members, topics and partitions
// by index:
//   - A member index is the member's position in ID order.
//   - A topic index is the topic's position in name order.
//   - A partition index is first[topic index] plus the partition number.
//
// In this package, a comment such as "by member" means that a slice is indexed by member index.
type round struct {
	name    string
	group   *Group
	members []int32 // by member: its position in group.Members

	topics     []string // the subscribed topics that exist and have partitions
	counts     []int32  // by topic: the number of partitions
	first      []int32  // by topic: the index of partition 0; a last entry holds the total
	topicIndex map[string]int32

	subscriptions      [][]int32 // by member: sorted topics; equal lists share one slice
	sharedSubscription bool      // all entries of subscriptions are equal
	subscribers        [][]int32 // by topic: sorted members

	owner     []int32           // by partition: the assigned member, or -1
	reasons   []placementReason // by partition; nil unless newRound's explain is true
	rackAware *rackTable        // set by the sticky assignors if racks affect the assignment
	nextOwner []int32           // by partition: its next owner if withheld, or -1; nil like reasons
}

func (r *round) member(m int32) *Member { return &r.group.Members[r.members[m]] }

func (r *round) setOwner(p, m int32, reason placementReason) {
	r.owner[p] = m
	if r.reasons != nil {
		r.reasons[p] = reason
	}
}

// newRound indexes the group's members and subscribed topics, and leaves all partitions unassigned.
// It silently ignores topics without metadata or partitions. If explain is true, the round also
// records the data that Explain needs.
func newRound(name string, g *Group, explain bool) (*round, error) {
	r := &round{name: name, group: g}
	idAt := func(i int) string { return g.Members[i].ID }
	distinct := false
	if r.members, distinct = javaOrder(len(g.Members), idAt); !distinct {
		return nil, fmt.Errorf("assignors: %s: the group lists member %q twice", name, firstDuplicate(r.members, idAt))
	}
	if err := r.collectTopics(); err != nil {
		return nil, err
	}
	r.collectSubscriptions()
	r.collectSubscribers()
	r.owner = make([]int32, r.first[len(r.topics)])
	for i := range r.owner {
		r.owner[i] = -1
	}
	if explain {
		r.reasons = make([]placementReason, len(r.owner))
		r.nextOwner = slices.Clone(r.owner)
	}
	return r, nil
}

// collectTopics sets topics, topicIndex, counts and first.
func (r *round) collectTopics() error {
	r.topicIndex = make(map[string]int32, len(r.group.Topics))
	for k, i := range r.members {
		topics := r.group.Members[i].Topics
		if k > 0 && sameStrings(topics, r.member(int32(k-1)).Topics) {
			continue
		}
		for _, t := range topics {
			if _, ok := r.topicIndex[t]; ok {
				continue
			}
			if r.group.Topics[t].Partitions > 0 {
				r.topicIndex[t] = 0
				r.topics = append(r.topics, t)
			}
		}
	}
	slices.SortFunc(r.topics, compareJava)
	r.counts, r.first = make([]int32, len(r.topics)), make([]int32, len(r.topics)+1)
	for i, t := range r.topics {
		r.topicIndex[t] = int32(i)
		r.counts[i] = r.group.Topics[t].Partitions
		if int64(r.first[i])+int64(r.counts[i]) > math.MaxInt32 {
			return fmt.Errorf("assignors: %s: the subscribed topics have more than %d partitions", r.name, math.MaxInt32)
		}
		r.first[i+1] = r.first[i] + r.counts[i]
	}
	return nil
}

// sameStrings is slices.Equal with a fast path for members that share one slice.
func sameStrings(a, b []string) bool {
	return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0] || slices.Equal(a, b))
}

// collectSubscriptions converts each subscription to a sorted list of topic indices. Members with
// equal lists share one slice.
func (r *round) collectSubscriptions() {
	r.subscriptions, r.sharedSubscription = make([][]int32, len(r.members)), true
	var distinct map[string][]int32 // keyed by keyOf; nil while all lists are equal
	var key []byte
	keyOf := func(list []int32) []byte {
		key = key[:0]
		for _, t := range list {
			key = binary.LittleEndian.AppendUint32(key, uint32(t))
		}
		return key
	}
	for k, i := range r.members {
		topics := r.group.Members[i].Topics
		if k > 0 && sameStrings(topics, r.member(int32(k-1)).Topics) {
			r.subscriptions[k] = r.subscriptions[k-1]
			continue
		}
		list := make([]int32, 0, len(topics))
		for _, t := range topics {
			if topic, ok := r.topicIndex[t]; ok {
				list = append(list, topic)
			}
		}
		if !slices.IsSorted(list) {
			sorted.Sort(list)
		}
		list = slices.Compact(list)
		if k > 0 && r.sharedSubscription {
			if slices.Equal(list, r.subscriptions[0]) {
				r.subscriptions[k] = r.subscriptions[0]
				continue
			}
			r.sharedSubscription = false
			distinct = map[string][]int32{string(keyOf(r.subscriptions[0])): r.subscriptions[0]}
		}
		if !r.sharedSubscription {
			if same, ok := distinct[string(keyOf(list))]; ok {
				list = same
			} else {
				distinct[string(key)] = list
			}
		}
		r.subscriptions[k] = list
	}
}

// collectSubscribers inverts subscriptions into a list of members for each topic.
func (r *round) collectSubscribers() {
	r.subscribers = make([][]int32, len(r.topics))
	if r.sharedSubscription {
		all := upTo(int32(len(r.members)))
		for t := range r.subscribers {
			r.subscribers[t] = all
		}
		return
	}
	sizes, total := make([]int32, len(r.topics)), 0
	for _, list := range r.subscriptions {
		total += len(list)
		for _, t := range list {
			sizes[t]++
		}
	}
	all := make([]int32, total)
	for t, n := range sizes {
		r.subscribers[t], all = all[:0:n], all[n:]
	}
	for m, list := range r.subscriptions {
		for _, t := range list {
			r.subscribers[t] = append(r.subscribers[t], int32(m))
		}
	}
}

func (r *round) subscribed(m, t int32) bool {
	if r.sharedSubscription {
		return true
	}
	_, ok := slices.BinarySearch(r.subscriptions[m], t)
	return ok
}

// topicsByPartition returns a slice that maps each partition index to its topic index.
func (r *round) topicsByPartition() []int32 {
	of := make([]int32, len(r.owner))
	for t := range r.topics {
		for p := r.first[t]; p < r.first[t+1]; p++ {
			of[p] = int32(t)
		}
	}
	return of
}

// topicPartition converts a partition index to a topic name and a partition number.
func (r *round) topicPartition(p int32) TopicPartition {
	t := sort.Search(len(r.topics), func(i int) bool { return r.first[i+1] > p })
	return TopicPartition{r.topics[t], p - r.first[t]}
}

// staticFirst returns the members in the order that range and roundrobin use: static members first.
func (r *round) staticFirst() []int32 {
	return staticFirst(upTo(int32(len(r.members))), func(m int32) (string, bool) {
		if id := r.member(m).InstanceID; id != nil {
			return *id, true
		}
		return "", false
	})
}

// result returns each member's partitions, sorted by topic and number.
func (r *round) result() map[string][]TopicPartition {
	ends := make([]int32, len(r.members)+1)
	for _, m := range r.owner {
		ends[m+1]++
	}
	ends[0] = 0
	for m := range r.members {
		ends[m+1] += ends[m]
	}
	all := make([]TopicPartition, ends[len(r.members)])
	next := slices.Clone(ends)
	for t, topic := range r.topics {
		for p, m := range r.owner[r.first[t]:r.first[t+1]] {
			if m >= 0 {
				all[next[m]] = TopicPartition{topic, int32(p)}
				next[m]++
			}
		}
	}
	out := make(map[string][]TopicPartition, len(r.members))
	for m := range r.members {
		out[r.member(int32(m)).ID] = all[ends[m]:ends[m+1]:ends[m+1]]
	}
	return out
}
