package assignors

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Placement describes a partition's current and previous owner.
type Placement struct {
	Partition TopicPartition
	// Owner is the owner after the round, or "".
	Owner string
	// Before is the undisputed owner before the round, or "". It may have left the group.
	Before string
	// Why is a human-readable explanation. Its text may change between releases.
	Why string
}

// Moved reports whether the partition left its previous owner.
func (p Placement) Moved() bool { return p.Before != "" && p.Owner != p.Before }

func (p Placement) String() string {
	switch {
	case p.Moved():
		return fmt.Sprintf("%v: %s -> %s: %s", p.Partition, p.Before, cmp.Or(p.Owner, "nobody"), p.Why)
	case p.Owner == "":
		return fmt.Sprintf("%v: nobody: %s", p.Partition, p.Why)
	}
	return fmt.Sprintf("%v: %s: %s", p.Partition, p.Owner, p.Why)
}

// Explain computes one round and returns the reason for each partition's placement.
func Explain(a Assignor, g Group) ([]Placement, error) {
	r, err := predictRound(a, g)
	if err != nil {
		return nil, err
	}
	return r.Explain(), nil
}

// Explain returns the reason for each partition's placement, sorted by topic and partition.
func (r Round) Explain() []Placement {
	e := newExplainer(r)
	var out []Placement
	for _, topic := range sorted.KeysFunc(r.Before.Topics, compareJava) {
		for n := range r.Before.Topics[topic].Partitions {
			tp := TopicPartition{topic, n}
			p := Placement{Partition: tp, Owner: e.owner[tp], Before: e.previousOwner[tp]}
			p.Why = e.describe(p)
			out = append(out, p)
		}
	}
	return out
}

// explainer builds the text of Placement.Why for one round.
type explainer struct {
	r             Round
	owner         map[TopicPartition]string
	previousOwner map[TopicPartition]string   // omits disputed partitions
	claimants     map[TopicPartition][]string // the members that dispute a partition
	members       map[string]*Member
	left          map[string]bool
	memberIndex   map[string]int32    // each member's position in ID order
	orderCache    map[string][]string // the results of ring and subscribers
	previousCount map[string]int      // by member: its entries in previousOwner
}

func newExplainer(r Round) *explainer {
	e := &explainer{r: r, owner: map[TopicPartition]string{}, previousOwner: map[TopicPartition]string{}, claimants: map[TopicPartition][]string{},
		members: map[string]*Member{}, left: map[string]bool{}, memberIndex: map[string]int32{}, orderCache: map[string][]string{}, previousCount: map[string]int{}}
	for id, tps := range r.Assignment {
		for _, tp := range tps {
			e.owner[tp] = id
		}
	}
	for i := range r.Before.Members {
		m := &r.Before.Members[i]
		e.members[m.ID] = m
	}
	for i, id := range sorted.KeysFunc(e.members, compareJava) {
		e.memberIndex[id] = int32(i)
	}
	for _, m := range r.Before.Left {
		e.left[m.ID] = e.members[m.ID] == nil
	}
	e.resolveClaims()
	return e
}

// resolveClaims determines each partition's previous owner. The claim with the newest generation
// wins. If several members claim it in that generation, the partition is disputed.
func (e *explainer) resolveClaims() {
	type claim struct {
		member     string
		generation int32
	}
	all := map[TopicPartition][]claim{}
	for _, ms := range [][]Member{e.r.Before.Members, e.r.Before.Left} {
		for _, m := range ms {
			for _, tp := range m.Owned {
				if c := (claim{m.ID, m.Generation}); !slices.Contains(all[tp], c) {
					all[tp] = append(all[tp], c)
				}
			}
		}
	}
	for tp, cs := range all {
		sorted.Func(cs, func(a, b claim) int {
			return cmp.Or(cmp.Compare(b.generation, a.generation), compareJava(a.member, b.member))
		})
		if len(cs) > 1 && cs[0].generation == cs[1].generation {
			for _, c := range cs {
				if c.generation == cs[0].generation {
					e.claimants[tp] = append(e.claimants[tp], c.member)
				}
			}
			continue
		}
		e.previousOwner[tp] = cs[0].member
		e.previousCount[cs[0].member]++
	}
}

func (e *explainer) describe(p Placement) string {
	topic := p.Partition.Topic
	if p.Owner == "" {
		if next := e.nextOwner(p.Partition); next != "" {
			if p.Before != "" {
				return fmt.Sprintf("withheld for a round: %s has to give it up before %s gets it", p.Before, next)
			}
			return fmt.Sprintf("withheld for a round before %s gets it, as %s says it has it", next, describeClaimants(e.claimants[p.Partition]))
		}
		if len(e.subscribers(topic)) == 0 {
			return "nobody subscribes to " + topic
		}
		return e.r.Assignor + " gave it to nobody"
	}
	gain := e.describeGain(p)
	if loss := e.describeLoss(p); loss != "" {
		return loss + "; " + gain
	}
	return gain
}

func describeClaimants(names []string) string {
	switch len(names) {
	case 0:
		return "another member"
	case 1:
		return names[0]
	}
	return fmt.Sprintf("each of %q", names)
}

// nextOwner returns the member that will get a withheld partition, or "".
func (e *explainer) nextOwner(tp TopicPartition) string {
	if i := e.index(tp); i >= 0 && e.r.state.nextOwner[i] >= 0 {
		return e.r.state.member(e.r.state.nextOwner[i]).ID
	}
	return ""
}

// index returns the partition's index in the round's state. It returns -1 if the assignor is not a
// built-in client-side one, or if the round did not include the partition.
func (e *explainer) index(tp TopicPartition) int32 {
	if state := e.r.state; state != nil {
		if t, ok := state.topicIndex[tp.Topic]; ok && tp.Partition < state.counts[t] {
			return state.first[t] + tp.Partition
		}
	}
	return -1
}

// describeLoss explains why the previous owner lost the partition, or returns "" if there is
// nothing to explain.
func (e *explainer) describeLoss(p Placement) string {
	topic, m := p.Partition.Topic, e.members[p.Before]
	claimants := e.claimants[p.Partition]
	switch {
	case len(claimants) > 0 && e.isSticky():
		return describeClaimants(claimants) + " says it has it, so none does"
	case !p.Moved():
		return ""
	case e.left[p.Before]:
		return p.Before + " has left"
	case m == nil:
		return ""
	case !slices.Contains(m.Topics, topic):
		return fmt.Sprintf("%s no longer subscribes to %s", p.Before, topic)
	case !e.isSticky() && !e.isUniform():
		return e.r.Assignor + " has no memory"
	case e.isSticky() && e.r.state.rackAware != nil && e.r.state.rackAware.mismatch(e.memberIndex[p.Before], e.index(p.Partition)):
		return fmt.Sprintf("it has no replica in rack %s of %s", *m.Rack, p.Before)
	}
	return fmt.Sprintf("%s had %d", p.Before, e.previousCount[p.Before])
}

func (e *explainer) isSticky() bool {
	return e.r.state != nil && (e.r.Assignor == "sticky" || e.r.Assignor == "cooperative-sticky")
}

func (e *explainer) isUniform() bool { return e.r.state == nil && e.r.Assignor == "uniform" }

// describeGain explains why the new owner got the partition.
func (e *explainer) describeGain(p Placement) string {
	switch {
	case e.r.Assignor == "range" && (e.r.state == nil || e.reason(p) == reasonRange):
		return e.describeRange(p)
	case e.isUniform():
		return e.describeUniformGain(p)
	case e.r.state == nil:
		return "decided by " + e.r.Assignor
	}
	share := fmt.Sprint(len(e.r.state.owner) / len(e.r.state.members))
	switch e.reason(p) {
	case reasonRangeRack:
		return "matched by rack: " + e.describeRack(p)
	case reasonRangeRemainder:
		return p.Owner + " had room for it after the matching by rack"
	case reasonRoundRobin:
		return e.describeRoundRobin(p)
	case reasonRetained:
		return p.Owner + " had it"
	case reasonMinQuota:
		return fmt.Sprintf("fills %s up to its share of %s", p.Owner, share)
	case reasonMinQuotaRack:
		return fmt.Sprintf("fills %s up to its share of %s: %s", p.Owner, share, e.describeRack(p))
	case reasonExtra:
		return fmt.Sprintf("%s gets one of %d left over when everyone has %s", p.Owner, len(e.r.state.owner)%len(e.r.state.members), share)
	case reasonExtraRack:
		return fmt.Sprintf("%s gets one of %d beyond the share of %s: %s", p.Owner, len(e.r.state.owner)%len(e.r.state.members), share, e.describeRack(p))
	case reasonLeastLoaded:
		return fmt.Sprintf("%s had the least of the subscribers of %s", p.Owner, p.Partition.Topic)
	case reasonLeastLoadedRack:
		return fmt.Sprintf("%s had the least of the subscribers of %s in reach: %s", p.Owner, p.Partition.Topic, e.describeRack(p))
	case reasonBalance:
		return fmt.Sprintf("moved to %s, which had at least two fewer", p.Owner)
	case reasonEarlierOwner:
		return fmt.Sprintf("moved back to %s, which had it in an older generation and had at least two fewer", p.Owner)
	}
	return "decided by " + e.r.Assignor
}

func (e *explainer) reason(p Placement) placementReason {
	if i := e.index(p.Partition); i >= 0 {
		return e.r.state.reasons[i]
	}
	return reasonNone
}

func (e *explainer) describeRack(p Placement) string {
	if m := e.members[p.Owner]; m != nil && m.Rack != nil && *m.Rack != "" {
		return fmt.Sprintf("a replica is in its rack %s", *m.Rack)
	}
	return p.Owner + " has no rack, which matches all"
}

// describeRange explains a placement by the client-side or server-side range assignor.
func (e *explainer) describeRange(p Placement) string {
	topic := p.Partition.Topic
	subscribers := e.subscribers(topic)
	n, count := int32(len(subscribers)), e.r.Before.Topics[topic].Partitions
	each := fmt.Sprintf("%d each", count/n)
	if extras := count % n; extras > 0 {
		each = fmt.Sprintf("%d each and 1 more for the first %d", count/n, extras)
	}
	return fmt.Sprintf("%s for %s make %s; %s is number %d", textfmt.Count(int(count), "partition"), textfmt.Count(int(n), "subscriber"), each, p.Owner, slices.Index(subscribers, p.Owner)+1)
}

// describeRoundRobin explains a placement by the roundrobin assignor.
func (e *explainer) describeRoundRobin(p Placement) string {
	state := e.r.state
	i := e.index(p.Partition)
	if i == 0 {
		return p.Owner + " is the first in the ring that subscribes to " + p.Partition.Topic
	}
	last := state.member(state.owner[i-1]).ID
	var skipped []string
	ring := e.ring()
	for k := slices.Index(ring, last) + 1; ; k++ {
		id := ring[k%len(ring)]
		if id == p.Owner {
			break
		}
		skipped = append(skipped, id)
	}
	if len(skipped) == 0 {
		return fmt.Sprintf("%s's turn after %s", p.Owner, last)
	}
	return fmt.Sprintf("%s's turn after %s, passing over %d that do not subscribe to %s", p.Owner, last, len(skipped), p.Partition.Topic)
}

func (e *explainer) describeUniformGain(p Placement) string {
	if p.Before == p.Owner {
		return p.Owner + " had it"
	}
	if !e.r.Before.homogeneous() {
		return fmt.Sprintf("%s had the least of the subscribers of %s", p.Owner, p.Partition.Topic)
	}
	total, n := 0, len(e.members)
	for topic, t := range e.r.Before.Topics {
		if len(e.subscribers(topic)) > 0 {
			total += int(t.Partitions)
		}
	}
	if total%n == 0 {
		return fmt.Sprintf("fills %s up to its share of %d", p.Owner, total/n)
	}
	return fmt.Sprintf("fills %s up to its share of %d or %d", p.Owner, total/n, total/n+1)
}

// ring returns the IDs of all members, static members first.
func (e *explainer) ring() []string {
	if ring, ok := e.orderCache[""]; ok {
		return ring
	}
	byID := sorted.KeysFunc(e.members, compareJava)
	order := staticFirst(upTo(int32(len(byID))), func(k int32) (string, bool) {
		if id := e.members[byID[k]].InstanceID; id != nil {
			return *id, true
		}
		return "", false
	})
	ring := make([]string, len(order))
	for i, k := range order {
		ring[i] = byID[k]
	}
	e.orderCache[""] = ring
	return ring
}

// subscribers returns the IDs of a topic's subscribers, static members first.
func (e *explainer) subscribers(topic string) []string {
	key := "/" + topic // the prefix avoids ring's key, which is ""
	if ids, ok := e.orderCache[key]; ok {
		return ids
	}
	ids := []string{}
	for _, id := range e.ring() {
		if slices.Contains(e.members[id].Topics, topic) {
			ids = append(ids, id)
		}
	}
	e.orderCache[key] = ids
	return ids
}
