package groups

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
)

// group is everything under one group ID: the offsets and at most one groupType. It has no type
// only while records are replayed, or between the steps of a conversion.
type group struct {
	id      string
	offsets offsetstore.Store
	// Classic and consumer groups convert into each other, so they keep their concrete types.
	classic  *classicGroup
	consumer *consumerGroup
	other    groupType     // any other type
	unseen   bool          // see makeUnseen
	patience time.Duration // heartbeats are held no longer; 0: nothing has shown of that

	notedUnknownClient bool
}

// addGroup makes the container of a group id.
func (s *Shard) addGroup(id string) *group {
	g := &group{id: id}
	s.keep(g)
	return g
}

func (s *Shard) keep(g *group) {
	s.groups[g.id] = g
	s.stored.Set(g.id, g)
}

func (s *Shard) forget(id string) {
	delete(s.groups, id)
	s.stored.Remove(id)
}

// written is the group as a request that writes finds it: nil where Kafka has none, though a doomed one is still shown to those who read.
func (s *Shard) written(id string) *group {
	g := s.groups[id]
	if g.typed() == nil || g.classic == nil && g.consumer != nil && g.consumer.doomed {
		return nil
	}
	return g
}

// makeUnseen makes a simple group for a commit of which nothing is stored. There is no record of it: those who write have it at once, and those who read see
// what is committed, and so they see it from the next batch of this shard on, of whichever group.
func (s *Shard) makeUnseen(id string) {
	g := s.groupOfOffsets(id)
	g.unseen = true
	s.unseen = append(s.unseen, g)
}

// shown is the group as a request that reads finds it.
func (s *Shard) shown(id string) *group {
	if g := s.groups[id]; g != nil && !g.unseen {
		return g
	}
	return nil
}

// moveReaders is a batch: those who read see from it on what was done before it without a record.
func (s *Shard) moveReaders() {
	s.forgetAllDoomed()
	for _, g := range s.unseen {
		g.unseen = false
	}
	s.unseen = nil
}

// dropIfBare forgets the container if nothing is in it.
func (s *Shard) dropIfBare(g *group) {
	if g.typed() == nil && g.offsets.Empty() {
		s.forget(g.id)
	}
}

// The methods below are those of groupType, extended to a group that has no type.

func (g *group) epoch() int32 {
	if t := g.typed(); t != nil {
		return t.epoch()
	}
	return 0
}

func (g *group) subscribedTo(topic string) bool {
	return g.typed() != nil && g.typed().subscribedTo(topic)
}

func (g *group) isEmpty() bool { return g.typed() == nil || g.typed().empty() }

func (g *group) expirationBase() (base int64, ok bool) {
	if t := g.typed(); t != nil {
		return t.expirationBase()
	}
	return 0, true
}

func (s *Shard) tombstones(g *group) []Record {
	if t := g.typed(); t != nil {
		return t.tombstones(s, g)
	}
	return []Record{groupTombstone(g.id)}
}
