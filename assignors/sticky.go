package assignors

import (
	"encoding/binary"
	"fmt"
)

// NewSticky returns the eager sticky assignor. It balances first, then preserves previous
// assignments, which it reads from the user data that EncodeStickyUserData writes.
func NewSticky() Assignor { return sticky{} }

// NewCooperativeSticky returns the cooperative sticky assignor. It withholds a moving partition
// for one round so that its owner can revoke it. It reads previous assignments from
// Subscription.Owned.
func NewCooperativeSticky() Assignor { return sticky{cooperative: true} }

type sticky struct{ cooperative bool }

func (a sticky) Name() string {
	if a.cooperative {
		return "cooperative-sticky"
	}
	return "sticky"
}

func (a sticky) Assign(g Group) (map[string][]TopicPartition, error) { return assign(a, &g) }

// compute uses one of Kafka's two sticky algorithms: the constrained one if all members have the
// same subscription, and the general one otherwise.
func (a sticky) compute(r *round) error {
	if len(r.members) == 0 {
		return nil
	}
	c := a.readClaims(r)
	racks := r.newRackTable()
	if racks != nil && racks.useRacks(upTo(int32(len(r.members))), 0, int32(len(r.owner))) {
		r.rackAware = racks
	}
	if !r.equalSubscriptions() {
		assignGeneral(r, c)
		if a.cooperative {
			withholdClaimed(r)
		}
		return nil
	}
	transfers, err := assignConstrained(r, c, racks)
	if err != nil {
		return err
	}
	if a.cooperative {
		for _, p := range transfers {
			r.withhold(p)
		}
	}
	return nil
}

// equalSubscriptions reports whether all members sent the same set of topics, including unknown
// topics. It differs from Kafka in two cases:
//   - A list that names a topic twice never matches. In Kafka it can match a list that has another
//     topic instead of the duplicate.
//   - An empty subscription never matches a nonempty one. Kafka overlooks empty subscriptions that
//     come before the first nonempty one, and gives partitions to those members.
func (r *round) equalSubscriptions() bool {
	first := r.member(0).Topics
	set := make(map[string]struct{}, len(first))
	for _, t := range first {
		set[t] = struct{}{}
	}
	for m := 1; m < len(r.members); m++ {
		topics := r.member(int32(m)).Topics
		if len(topics) != len(set) {
			return false
		}
		if sameStrings(topics, first) {
			continue
		}
		seen := make(map[string]struct{}, len(topics))
		for _, t := range topics {
			if _, ok := set[t]; !ok {
				return false
			}
			seen[t] = struct{}{}
		}
		if len(seen) < len(topics) {
			return false
		}
	}
	return true
}

// memberClaim holds the partitions that a member reports as its own, and their generation.
type memberClaim struct {
	generation int32 // -1 if unknown
	owned      []int32
}

// claims holds the members' claims and the previous owners that result from them.
type claims struct {
	byMember      []memberClaim
	maxGeneration int32   // the highest generation in any claim or in Group.LedGeneration
	owner         []int32 // by partition: the member whose claim wins, or -1
	disputed      bitset  // partitions claimed by two members in the same generation
	anyDisputed   bool    // disputed is not empty
}

// readClaims determines each partition's previous owner. The newest generation wins, and an old
// claim is valid if no other member claims the partition.
//
// As in Kafka, a claim is compared with the generation in the other member's subscription, not the
// one in its user data. Unlike Kafka, readClaims ignores claims on partitions that do not exist.
func (a sticky) readClaims(r *round) *claims {
	c := &claims{
		byMember:      make([]memberClaim, len(r.members)),
		maxGeneration: -1,
		owner:         make([]int32, len(r.owner)),
		disputed:      newBitset(len(r.owner)),
	}
	if r.group.LedGeneration > 0 {
		c.maxGeneration = r.group.LedGeneration
	}
	claimant := make([]int32, len(r.owner))
	for p := range claimant {
		claimant[p], c.owner[p] = -1, -1
	}
	// The claims share one array, to save an allocation for each member. free is the unused rest of
	// that array. It has room for each partition once, which suffices unless claims overlap.
	free := make([]int32, 0, len(r.owner))
	for k := range r.members {
		m := int32(k)
		claim := a.readClaim(r, m, free)
		// If the claim did not fit, append has moved it to a new array, and free is still unused.
		if n := len(claim.owned); n <= cap(free) {
			free = free[n:n]
		}
		c.byMember[m] = claim
		c.maxGeneration = max(c.maxGeneration, claim.generation)
		for _, p := range claim.owned {
			other := claimant[p]
			switch {
			case other == m: // the member listed the partition twice
			case other < 0:
				c.owner[p], claimant[p] = m, m
			case claim.generation == r.member(other).generation():
				c.disputed.set(int(p))
				c.anyDisputed = true
				c.owner[p], claimant[p] = -1, m
			case claim.generation > r.member(other).generation():
				c.owner[p], claimant[p] = m, m
			}
		}
	}
	return c
}

func (m *Member) generation() int32 { return max(m.Generation, -1) }

// readClaim returns the claim of member m, appending its partition indices to dst. It omits
// partitions that do not exist.
func (a sticky) readClaim(r *round, m int32, dst []int32) memberClaim {
	s := &r.member(m).Subscription
	claim := memberClaim{generation: max(s.Generation, -1)}
	if a.cooperative {
		if claim.generation < 0 {
			claim.generation = decodeCooperativeUserData(s.UserData)
		}
		claim.owned = r.appendIndices(s.Owned, dst)
		return claim
	}
	return r.decodeStickyClaim(s.UserData, dst)
}

// decodeStickyClaim is like DecodeStickyUserData, but appends partition indices to dst. This avoids
// allocating a string for each topic and a TopicPartition for each partition.
func (r *round) decodeStickyClaim(b []byte, dst []int32) memberClaim {
	if len(b) == 0 {
		return memberClaim{generation: -1}
	}
	rd := reader{rest: b}
	for topics := rd.count(); topics > 0 && rd.err == nil; topics-- {
		t, known := r.topicIndex[string(rd.rawStr())]
		for n := rd.count(); n > 0 && rd.err == nil; n-- {
			if p := rd.int32(); known && p >= 0 && p < r.counts[t] {
				dst = append(dst, r.first[t]+p)
			}
		}
	}
	switch {
	case rd.err != nil:
		return memberClaim{generation: -1}
	case len(rd.rest) < 4:
		return memberClaim{generation: -1, owned: dst}
	}
	return memberClaim{generation: max(rd.int32(), -1), owned: dst}
}

// appendIndices appends the partition indices of tps to dst. It omits partitions that do not exist.
func (r *round) appendIndices(tps []TopicPartition, dst []int32) []int32 {
	// Adjacent partitions usually have the same topic, so the last lookup is reused.
	var (
		last  string
		t     int32
		known bool
	)
	for i, tp := range tps {
		if i == 0 || tp.Topic != last {
			last = tp.Topic
			t, known = r.topicIndex[last]
		}
		if known && tp.Partition >= 0 && tp.Partition < r.counts[t] {
			dst = append(dst, r.first[t]+tp.Partition)
		}
	}
	return dst
}

// withholdClaimed applies the cooperative protocol to the result of the general algorithm. It
// withholds each partition that another member lists in Owned and the new owner does not. Claims
// from old generations count too.
func withholdClaimed(r *round) {
	claimed, own := newBitset(len(r.owner)), newBitset(len(r.owner))
	var list []int32
	for k := range r.members {
		list = r.appendIndices(r.member(int32(k)).Owned, list[:0])
		for _, p := range list {
			if r.owner[p] == int32(k) {
				own.set(int(p))
			} else {
				claimed.set(int(p))
			}
		}
	}
	for p := range r.owner {
		if r.owner[p] >= 0 && claimed.has(p) && !own.has(p) {
			r.withhold(int32(p))
		}
	}
}

// withhold leaves partition p unassigned in this round, so that its previous owner can revoke it.
func (r *round) withhold(p int32) {
	if r.nextOwner != nil {
		r.nextOwner[p] = r.owner[p]
	}
	r.owner[p] = -1
}

// EncodeStickyUserData encodes a sticky member's partitions and their generation. A new member
// sends nil instead. It fails on a topic name longer than 32,767 bytes.
func EncodeStickyUserData(owned []TopicPartition, generation int32) ([]byte, error) {
	w := &writer{}
	w.partitions(owned)
	w.int32(generation)
	if w.err != nil {
		return nil, fmt.Errorf("assignors: sticky user data: %w", w.err)
	}
	return w.b, nil
}

// DecodeStickyUserData decodes a sticky member's user data. The generation is -1 for empty data
// and for the oldest format.
func DecodeStickyUserData(b []byte) (owned []TopicPartition, generation int32, err error) {
	if len(b) == 0 {
		return nil, -1, nil
	}
	r := reader{rest: b}
	owned = r.partitions()
	if r.err != nil {
		return nil, -1, fmt.Errorf("assignors: sticky user data of %d bytes: %w", len(b), r.err)
	}
	if len(r.rest) < 4 {
		return owned, -1, nil
	}
	return owned, max(r.int32(), -1), nil
}

// EncodeCooperativeUserData encodes the generation of a member's assignment. The generation is -1
// before the first assignment.
func EncodeCooperativeUserData(generation int32) []byte {
	return binary.BigEndian.AppendUint32(nil, uint32(generation))
}

// decodeCooperativeUserData returns the generation in b, or -1 if b is too short.
func decodeCooperativeUserData(b []byte) int32 {
	if len(b) < 4 {
		return -1
	}
	return max(int32(binary.BigEndian.Uint32(b)), -1)
}
