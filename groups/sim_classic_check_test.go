package groups

import (
	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// checkReplay compares the durable state of the live shard and the shadow shard.
func (r *classicSim) checkReplay() {
	if live, replayed := durableState(r.shard), durableState(r.shadow); live != replayed {
		r.fail("the replayed state differs from the live one\nlive:\n%s\nreplayed:\n%s", live, replayed)
	}
}

// check checks the invariants of the group and its clients.
func (r *classicSim) check() {
	g := r.shard.classic.Group(simGroup)
	if g == nil {
		r.generation = 0
		return
	}
	if v := g.Stored(); v != nil {
		if v.Generation < r.generation {
			r.fail("the stored generation decreased from %d to %d", r.generation, v.Generation)
		}
		r.generation = v.Generation
	}
	if err := g.CheckInvariants(map[Ticket]bool{}); err != nil {
		r.fail("%v", err)
	}
	if g.Listing().State == "Stable" {
		r.checkStable(g.Stored())
	}
	r.checkOwners(g.Epoch())
}

// checkStable compares the clients with the record of a Stable group.
func (r *classicSim) checkStable(stored *records.GroupValue) {
	owner := map[offsetstore.TopicPartition]string{}
	for _, m := range stored.Members {
		assigned, _ := subscription.AssignedPartitions(m.Assignment)
		for topic, partitions := range assigned {
			for _, p := range partitions {
				tp := offsetstore.TopicPartition{Topic: topic, Partition: p}
				if owner[tp] != "" {
					r.fail("generation %d gives %s-%d to both %s and %s", stored.Generation, topic, p, owner[tp], m.ID)
				}
				owner[tp] = m.ID
			}
		}
		for _, client := range r.clients {
			if client.member == m.ID && client.ownedGen == stored.Generation && !sameOwned(client.owned, assigned) {
				r.fail("%s owns %v in generation %d, but was assigned %v", client.name, client.owned, stored.Generation, assigned)
			}
		}
	}
}

func sameOwned(owned map[offsetstore.TopicPartition]bool, assigned map[string][]int32) bool {
	n := 0
	for topic, partitions := range assigned {
		for _, p := range partitions {
			n++
			if !owned[offsetstore.TopicPartition{Topic: topic, Partition: p}] {
				return false
			}
		}
	}
	return n == len(owned)
}

// checkOwners fails if two clients own the same partition.
func (r *classicSim) checkOwners(generation int32) {
	for i, a := range r.clients {
		for _, b := range r.clients[i+1:] {
			if !a.running || !b.running {
				continue
			}
			same := a.ownedGen >= 0 && a.ownedGen == b.ownedGen
			both := r.settings.faultFree && generation > 0 && a.gen == generation && b.gen == generation
			if !same && !both {
				continue
			}
			for tp := range a.owned {
				if b.owned[tp] {
					r.fail("both %s (generation %d) and %s (generation %d) own %s-%d", a.name, a.ownedGen, b.name, b.ownedGen, tp.Topic, tp.Partition)
				}
			}
		}
	}
}

// converged reports whether the group is Stable and its members are the running clients. It fails
// if they do not own at least as many partitions as existed at the start.
func (r *classicSim) converged() bool {
	running := 0
	owned := map[offsetstore.TopicPartition]bool{}
	for _, c := range r.clients {
		if !c.running {
			continue
		}
		running++
		if c.state != simStable {
			return false
		}
		for tp := range c.owned {
			owned[tp] = true
		}
	}
	state, exists := r.shard.State(simGroup)
	if running == 0 {
		return !exists || state.State == "Empty"
	}
	if state.State != "Stable" || len(state.Members) != running {
		return false
	}
	for _, c := range r.clients {
		if c.running && (!r.shard.HasMember(simGroup, c.member) || c.ownedGen != state.Epoch) {
			return false
		}
	}
	if len(owned) < int(r.settings.partitions)+2 {
		r.fail("the group is stable, but only %d of %d partitions are owned", len(owned), r.settings.partitions+2)
	}
	return true
}
