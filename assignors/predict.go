package assignors

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Named returns a built-in assignor. The client-side names are "range", "roundrobin", "sticky"
// and "cooperative-sticky". The server-side names are "uniform" and "server-range" ("range" on
// the wire).
func Named(name string) (Assignor, error) {
	switch name {
	case "range":
		return NewRange(), nil
	case "roundrobin":
		return NewRoundRobin(), nil
	case "sticky":
		return NewSticky(), nil
	case "cooperative-sticky":
		return NewCooperativeSticky(), nil
	case "uniform":
		return ServerSide(NewUniform()), nil
	case "server-range":
		return ServerSide(NewServerRange()), nil
	}
	return nil, fmt.Errorf("assignors: no assignor %q; there are range, roundrobin, sticky, cooperative-sticky, uniform and server-range", name)
}

// NewGroup returns a group of new members that subscribe to all of the topics. partitions maps each
// topic to its partition count.
func NewGroup(partitions map[string]int32, members ...string) Group {
	g := Group{Topics: make(map[string]Topic, len(partitions))}
	for topic, n := range partitions {
		g.Topics[topic] = Topic{Partitions: n}
	}
	topics := sorted.KeysFunc(g.Topics, compareJava)
	for _, id := range members {
		g.Members = append(g.Members, newMember(id, topics))
	}
	return g
}

func newMember(id string, topics []string) Member {
	return Member{ID: id, Subscription: Subscription{Topics: topics, Generation: -1}}
}

// Join returns the group with a new member that subscribes to the given topics, or to all if none
// is given.
func (g Group) Join(id string, topics ...string) Group {
	if len(topics) == 0 {
		topics = sorted.KeysFunc(g.Topics, compareJava)
	}
	g.Members = append(slices.Clone(g.Members), newMember(id, topics))
	return g
}

// Leave returns the group without the given members.
func (g Group) Leave(ids ...string) Group {
	members := g.Members
	g.Members, g.Left = nil, slices.Clone(g.Left)
	for _, m := range members {
		if slices.Contains(ids, m.ID) {
			g.Left = append(g.Left, m)
		} else {
			g.Members = append(g.Members, m)
		}
	}
	return g
}

// maxRounds is the number of rounds after which Predict stops if the group has not settled.
const maxRounds = 10

// Predict returns the assignment that a group will get. Put each member's current partitions in
// Owned, whichever assignor is used. Input order does not matter.
//
// With cooperative-sticky, a moving partition is unassigned for one round, so Predict runs rounds
// until none is withheld. Some groups with racks and different subscriptions never settle, as in
// Kafka, so Predict stops after ten rounds.
func Predict(a Assignor, g Group) (Prediction, error) {
	p := Prediction{}
	for {
		r, err := predictRound(a, g)
		if err != nil {
			return Prediction{}, err
		}
		p.Rounds = append(p.Rounds, r)
		if p.Settled() || len(p.Rounds) == maxRounds {
			return p, nil
		}
		g = r.After()
	}
}

// Prediction is the result of Predict.
type Prediction struct {
	// Rounds lists the group's rebalances. Only cooperative-sticky needs more than one.
	Rounds []Round
}

// Final returns the assignment after the last round.
func (p Prediction) Final() map[string][]TopicPartition { return p.last().Assignment }

// Settled reports whether the last round withheld no partition.
func (p Prediction) Settled() bool { return len(p.last().Withheld) == 0 }

// After returns the group with its final assignment, for a further prediction.
func (p Prediction) After() Group { return p.last().After() }

func (p Prediction) last() Round {
	if len(p.Rounds) == 0 {
		return Round{}
	}
	return p.Rounds[len(p.Rounds)-1]
}

// String returns one line per member, with a heading per round if there are several.
func (p Prediction) String() string {
	if len(p.Rounds) == 1 {
		return p.Rounds[0].String()
	}
	var b strings.Builder
	for i, r := range p.Rounds {
		fmt.Fprintf(&b, "round %d\n%s", i+1, r)
	}
	return b.String()
}

// Round is one rebalance.
type Round struct {
	Assignor string
	// Before is the group at the start of the round.
	Before Group
	// Assignment holds each member's partitions, sorted by topic and partition.
	Assignment map[string][]TopicPartition
	// Withheld lists the partitions that stay unassigned until their owner revokes them.
	Withheld []TopicPartition

	state *round // for Explain; nil unless the assignor is a built-in client-side one
}

// After returns the group as it is after this round.
func (r Round) After() Group {
	g := r.Before
	generation := int32(0)
	for _, m := range g.Members {
		generation = max(generation, m.Generation)
	}
	g.Members, g.Left = slices.Clone(g.Members), nil
	for i := range g.Members {
		m := &g.Members[i]
		m.Owned, m.Generation, m.UserData = r.Assignment[m.ID], generation+1, nil
	}
	return g
}

// String returns one line per member.
func (r Round) String() string {
	var b strings.Builder
	for _, m := range sorted.KeysFunc(r.Assignment, compareJava) {
		fmt.Fprintf(&b, "%s: %s\n", m, formatPartitions(r.Assignment[m]))
	}
	if len(r.Withheld) > 0 {
		fmt.Fprintf(&b, "withheld: %s\n", formatPartitions(r.Withheld))
	}
	return b.String()
}

// formatPartitions formats a sorted list compactly, as in "orders[0-9 12] payments[3]".
func formatPartitions(tps []TopicPartition) string {
	if len(tps) == 0 {
		return "nothing"
	}
	var b strings.Builder
	for i := 0; i < len(tps); {
		j := i + 1
		for j < len(tps) && tps[j].Topic == tps[i].Topic && tps[j].Partition == tps[j-1].Partition+1 {
			j++
		}
		switch {
		case i == 0:
			b.WriteString(tps[i].Topic + "[")
		case tps[i].Topic != tps[i-1].Topic:
			b.WriteString("] " + tps[i].Topic + "[")
		default:
			b.WriteString(" ")
		}
		if j-i < 3 {
			j = i + 1
			fmt.Fprint(&b, tps[i].Partition)
		} else {
			fmt.Fprintf(&b, "%d-%d", tps[i].Partition, tps[j-1].Partition)
		}
		i = j
	}
	return b.String() + "]"
}

// predictRound runs one rebalance. The eager sticky assignor reads owned partitions from user data,
// so predictRound encodes Owned there for members that have no user data.
func predictRound(a Assignor, g Group) (r Round, err error) {
	r = Round{Assignor: a.Name(), Before: g}
	g.Members = slices.Clone(g.Members)
	if _, ok := a.(sticky); ok && a.Name() == "sticky" {
		for i := range g.Members {
			m := &g.Members[i]
			if m.UserData == nil && (len(m.Owned) > 0 || m.Generation > 0) {
				if m.UserData, err = EncodeStickyUserData(m.Owned, m.Generation); err != nil {
					return Round{}, fmt.Errorf("member %q: %w", m.ID, err)
				}
			}
		}
	}
	c, ok := a.(clientAlgorithm)
	if !ok {
		r.Assignment, err = a.Assign(g)
		return r, err
	}
	if r.state, err = newRound(a.Name(), &g, true); err != nil {
		return Round{}, err
	}
	if err := c.compute(r.state); err != nil {
		return Round{}, err
	}
	r.Assignment = r.state.result()
	for p, next := range r.state.nextOwner {
		if next >= 0 {
			r.Withheld = append(r.Withheld, r.state.topicPartition(int32(p)))
		}
	}
	return r, nil
}

// ServerSide adapts a server-side assignor to [Assignor]. Owned becomes the previous target, and
// topics are ordered by ID.
func ServerSide(a ServerAssignor) Assignor { return serverSide{a} }

type serverSide struct{ a ServerAssignor }

func (s serverSide) Name() string { return s.a.Name() }

func (s serverSide) Assign(g Group) (map[string][]TopicPartition, error) {
	in, names := g.serverInput()
	targets, err := s.a.Assign(in)
	if err != nil {
		return nil, err
	}
	out := make(map[string][]TopicPartition, len(g.Members))
	for _, m := range g.Members {
		tps := []TopicPartition{}
		for id, ps := range targets[m.ID] {
			for _, p := range ps {
				tps = append(tps, TopicPartition{names[id], p})
			}
		}
		sorted.Func(tps, compareTopicPartitions)
		out[m.ID] = tps
	}
	return out, nil
}

// serverInput converts the group to the input that a coordinator would pass to its assignor. It
// also returns the topic name for each ID.
func (g Group) serverInput() (in ServerInput, names map[TopicID]string) {
	ids := g.topicIDs()
	in.Topics, names = make(map[TopicID]ServerTopic, len(ids)), make(map[TopicID]string, len(ids))
	for name, id := range ids {
		t := g.Topics[name]
		in.Topics[id] = ServerTopic{Name: name, Partitions: t.Partitions, Racks: t.Racks}
		names[id] = name
	}
	for i := range g.Members {
		m := &g.Members[i]
		sm := ServerMember{ID: m.ID, InstanceID: m.InstanceID, Rack: m.Rack}
		for _, topic := range m.Topics {
			if id, ok := ids[topic]; ok {
				sm.Topics = append(sm.Topics, id)
			}
		}
		for _, tp := range m.Owned {
			if id, ok := ids[tp.Topic]; ok {
				if sm.Target == nil {
					sm.Target = Partitions{}
				}
				sm.Target[id] = append(sm.Target[id], tp.Partition)
			}
		}
		for _, ps := range sm.Target {
			sorted.Sort(ps)
		}
		in.Members = append(in.Members, sm)
	}
	in.Homogeneous = g.homogeneous()
	return in, names
}

// homogeneous reports whether all members subscribe to the same topic names. As in the coordinator,
// the names of topics that do not exist count too.
func (g Group) homogeneous() bool {
	subscribers := map[string]int{}
	for i := range g.Members {
		topics := sorted.Copy(g.Members[i].Topics)
		for _, t := range slices.Compact(topics) {
			subscribers[t]++
		}
	}
	for _, n := range subscribers {
		if n != len(g.Members) {
			return false
		}
	}
	return true
}

// topicIDs returns each topic's ID. If no topic has one, it generates IDs that sort in name order.
func (g Group) topicIDs() map[string]TopicID {
	given := false
	for _, t := range g.Topics {
		given = given || t.ID != TopicID{}
	}
	ids := make(map[string]TopicID, len(g.Topics))
	for i, name := range sorted.KeysFunc(g.Topics, compareJava) {
		id := g.Topics[name].ID
		if !given {
			binary.BigEndian.PutUint64(id[8:], uint64(i)+1)
		}
		ids[name] = id
	}
	return ids
}
