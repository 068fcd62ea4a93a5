//go:build long

package oracle

import (
	"fmt"
	"maps"
	"slices"
)

// gap is a period in which a partition had no owner.
type gap struct {
	from, to string // to is "" while the gap is open
	optional bool   // the callbacks do not show whether the brokers saw it
}

// ownership is the truth about who owns what. Members are identified by name, which a static member
// keeps when it restarts.
type ownership struct {
	owners    map[partition]string
	inherited map[partition]bool // its owner is a static member that is restarting
	releases  map[partition]int
	callbacks int

	// Findings since the cluster started.
	gaps        map[partition][]gap
	revocations tally
	overlapped  bool

	// The current change.
	before     map[partition]string
	held       map[partition][]string // every owner since the change began
	rounds     map[string]int         // assignment callbacks by member
	acquiredIn map[partition]int      // the round in which the owner got it
	revoked    map[partition]bool     // its latest release was a revocation
	rebalanced bool                   // a rebalance coincides with a static restart
}

func newOwnership() ownership {
	o := ownership{owners: map[partition]string{}, inherited: map[partition]bool{}, releases: map[partition]int{}}
	o.forgetOwnership()
	o.beginChange()
	return o
}

// forgetOwnership drops the findings, as a new cluster does.
func (o *ownership) forgetOwnership() { o.gaps, o.revocations = map[partition][]gap{}, tally{} }

func (o *ownership) beginChange() {
	o.before, o.held = maps.Clone(o.owners), map[partition][]string{}
	o.rounds, o.acquiredIn, o.rebalanced = map[string]int{}, map[partition]int{}, false
	o.revoked = map[partition]bool{}
	for p, owner := range o.owners {
		o.held[p] = []string{owner}
	}
}

func (o *ownership) acquire(member string, p partition) {
	switch previous := o.owners[p]; {
	case o.inherited[p] && previous == member && !o.rebalanced:
		delete(o.inherited, p)
		return
	case o.inherited[p]:
		o.revocations.add(revocation(previous, p), false)
		o.release(p)
		o.gaps[p][len(o.gaps[p])-1].optional = true
	case previous != "" && previous != member:
		o.overlapped = true
	}
	if gaps := o.gaps[p]; len(gaps) > 0 && gaps[len(gaps)-1].to == "" {
		gaps[len(gaps)-1].to = member
	}
	o.owners[p], o.held[p], o.acquiredIn[p] = member, append(o.held[p], member), o.rounds[member]
}

func (o *ownership) release(p partition) {
	o.gaps[p] = append(o.gaps[p], gap{from: o.owners[p]})
	o.releases[p]++
	delete(o.revoked, p)
	delete(o.owners, p)
	delete(o.inherited, p)
}

// revoke handles a callback. It is ignored if the member was removed or the topic was deleted. A
// client that has lost a partition, as when it is fenced, did not give it up, so no revocation is due.
func (o *ownership) revoke(member string, p partition, lost bool) {
	if o.owners[p] == member {
		o.revocations.add(revocation(member, p), !lost)
		o.release(p)
		o.revoked[p] = !lost
	}
}

func revocation(member string, p partition) string { return fmt.Sprint(member, " revoked ", p) }

// remove takes all partitions from a member that leaves, expires or is evicted.
func (o *ownership) remove(member string) {
	// The brokers learn of a revocation with the member's next request, which may now come too late.
	for p, revoked := range o.revoked {
		if gaps := o.gaps[p]; revoked && len(gaps) > 0 && gaps[len(gaps)-1].from == member && o.owners[p] == "" {
			o.revocations.doubt(revocation(member, p))
			delete(o.revoked, p)
			delete(o.before, p)
		}
	}
	for _, p := range o.ownedBy(member) {
		o.release(p)
		delete(o.before, p) // they do not leave a member that stays, even if its client rejoins
	}
}

// restart lets a static member keep its partitions for its next incarnation.
func (o *ownership) restart(member string) {
	for _, p := range o.ownedBy(member) {
		o.inherited[p] = true
		o.releases[p]++
	}
}

// dropPartition handles the deletion of a topic. A recreated topic has no earlier owner.
func (o *ownership) dropPartition(p partition) {
	if owner := o.owners[p]; owner != "" {
		o.revocations.add(revocation(owner, p), false)
	}
	delete(o.owners, p)
	delete(o.before, p)
	delete(o.held, p)
	delete(o.gaps, p)
}

func (o *ownership) ownedBy(member string) []partition {
	return slices.DeleteFunc(sorted(o.owners), func(p partition) bool { return o.owners[p] != member })
}

// moves returns the partitions that left a remaining member during the current change.
func (o *ownership) moves() (all []move) {
	for _, p := range sorted(o.before) {
		if from, to := o.before[p], o.owners[p]; from != to {
			all = append(all, move{p, from, to})
		}
	}
	return all
}

type move struct {
	partition
	from, to string
}

func (m move) String() string { return fmt.Sprintf("%s:%s>%s", m.partition, m.from, m.to) }

// matchGaps reports whether got equals want after some of want's optional gaps are left out.
func matchGaps(want, got []gap) bool {
	if len(want) == 0 {
		return len(got) == 0
	}
	if len(got) > 0 && want[0].from == got[0].from && want[0].to == got[0].to && matchGaps(want[1:], got[1:]) {
		return true
	}
	return want[0].optional && matchGaps(want[1:], got)
}
