package groups

import (
	"maps"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/javaorder"
)

// Which assignor a group uses: the one that most members name, or else the first configured. Where two have as many votes Kafka takes
// the one that its hash map's iterator comes to first; one that counts for describing, and a copy of it that counts for computing a
// target. Both orders are reproduced here, for "range" and "uniform" share their place in the copy: there the request decides that computes
// the target.

// vote is the assignor that a member named before its request, and the one it names with it; nil: none.
type vote struct{ was, is *string }

// chosenAssignor is the winner as a description shows it; nil without any assignor.
func (s *Shard) chosenAssignor(g *consumerGroup) assignors.ServerAssignor {
	return s.mostVoted(javaorder.TableOrder(g.votes), g.votes)
}

// assignorFor is the winner for a target that is computed by a request that brings a vote. Kafka counts its member out and in again.
// An assignor that nobody else names leaves the map by that, and comes back as the first at its place.
func (s *Shard) assignorFor(g *consumerGroup, v vote) assignors.ServerAssignor {
	before := maps.Clone(g.votes) // which has the new vote already
	if v.is != nil {
		count(before, *v.is, -1)
	}
	if v.was != nil {
		count(before, *v.was, 1)
	}
	return s.mostVoted(javaorder.VoteOrder(before, v.was, v.is), g.votes)
}

// mostVoted is the first of those with the most votes.
func (s *Shard) mostVoted(names []string, votes map[string]int) assignors.ServerAssignor {
	var best assignors.ServerAssignor
	for _, name := range names {
		if a := s.cfg.assignorNamed(name); a != nil && (best == nil || votes[name] > votes[best.Name()]) {
			best = a
		}
	}
	if best == nil && len(s.cfg.Assignors) > 0 {
		return s.cfg.Assignors[0]
	}
	return best
}
