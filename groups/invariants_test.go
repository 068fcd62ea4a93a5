package groups

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups/internal/consumer"
	"github.com/fakekafka/fakekafka/groups/internal/offsets"
)

// follow replays the batches of a live shard's effects into a shadow shard, starting at offset. It also
// removes the groups that the live shard has deleted without a record. It returns the next offset.
func (s *Shard) follow(fx Effects, offset int64) int64 {
	for _, e := range fx.Events {
		if e.Kind == EventGroupDeleted && e.Cause == consumer.DeletedByJoinCause {
			s.groups.Remove(e.Group)
		}
	}
	for _, b := range fx.Batches {
		for _, r := range b.Records {
			s.Replay(offset, r, b.ProducerID)
			offset++
		}
	}
	return offset
}

// durableState returns the durable state of a shard's classic groups, consumer groups and offsets
// as text, except for the named groups. A replay of the log must reproduce it.
func durableState(s *Shard, except ...string) string {
	var b strings.Builder
	for _, id := range s.GroupIDs() {
		if slices.Contains(except, id) {
			continue
		}
		fmt.Fprintf(&b, "%s\n", id)
		if g := s.classic.Group(id); g != nil {
			fmt.Fprintf(&b, "  classic")
			if v := g.Stored(); v != nil {
				fmt.Fprintf(&b, " %q %d %s %s %d", v.ProtocolType, v.Generation, orNone(v.Protocol), orNone(v.Leader), v.StateTime)
				for _, m := range v.Members {
					fmt.Fprintf(&b, " [%s %s %s %s %d %d %q %q]", m.ID, orNone(m.InstanceID), m.ClientID, m.ClientHost,
						m.RebalanceTimeout, m.SessionTimeout, m.Subscription, m.Assignment)
				}
			}
			fmt.Fprintln(&b)
		}
		if g := s.consumer.Group(id); g != nil {
			b.WriteString(g.DurableState())
		}
		committed, pending := offsets.List(&s.groups.Entry(id).Offsets)
		for _, o := range slices.Concat(committed, pending) {
			fmt.Fprintf(&b, "  %+v\n", o)
		}
	}
	return b.String()
}

// checkInvariants checks the invariants of the directory and of each consumer group.
func checkInvariants(s *Shard) error {
	for _, id := range s.GroupIDs() {
		if g := s.consumer.Group(id); g != nil {
			if err := g.CheckInvariants(); err != nil {
				return err
			}
		}
	}
	return s.groups.CheckInvariants()
}

// checkWaiting checks, at the end of a turn, that each of these requests waits for something that will
// respond to it.
func checkWaiting(s *Shard, tickets []Ticket) error {
	waiting := make(map[Ticket]bool)
	for _, id := range s.GroupIDs() {
		if g := s.classic.Group(id); g != nil {
			if err := g.CheckInvariants(waiting); err != nil {
				return err
			}
		}
	}
	for _, t := range tickets {
		if !waiting[t] {
			return fmt.Errorf("ticket %d never gets a response", t)
		}
	}
	return nil
}
