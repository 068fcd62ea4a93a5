//go:build long

package oracle

import (
	"context"
	"maps"
	"slices"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// compareOwnership returns the moves that fakekafka reported.
func (r *report) compareOwnership(v view, c change) []move {
	r.compareAssignment(v)
	r.compareOwners(v)
	r.compareDoubleOwners(v.overlapped)
	r.compareInterruptions(v)
	r.compareRevocations(v)
	r.assert("RequireBalanced", v.subscribers.balanced(v.owners), r.w.g.RequireBalanced)
	return r.compareMoves(v, c)
}

func ownersIn(a fakekafka.Assignment) map[partition]string {
	owners := map[partition]string{}
	for id, topics := range a {
		for _, p := range flatten(topics) {
			owners[p] += memberName(id) // two owners give a name that matches nothing
		}
	}
	return owners
}

// assignment names each member by the client ID of its latest incarnation.
func (w *world) assignment(owners map[partition]string) fakekafka.Assignment {
	a := fakekafka.Assignment{}
	for _, m := range w.members {
		a[m.clientID] = map[string][]int32{}
	}
	for _, p := range sorted(owners) {
		topics := a[w.member(owners[p]).clientID]
		topics[p.topic] = append(topics[p.topic], p.index)
	}
	return a
}

func (r *report) compareAssignment(v view) {
	w := r.w
	want, got := w.assignment(v.owners), w.g.Assignment()
	if !maps.EqualFunc(want, got, func(a, b map[string][]int32) bool { return slices.Equal(flatten(a), flatten(b)) }) {
		r.differ("Assignment", "got %v, the clients have %v", got, want)
	}
	if len(v.owners) == 0 || w.anyMember(isSilent) {
		return
	}
	r.assert("RequireAssignment", true, func(tb testing.TB) { w.g.RequireAssignment(tb, want) })
	if len(r.differences) > 0 {
		return
	}
	r.assert("AwaitAssignment", true, func(tb testing.TB) { w.g.AwaitAssignment(tb, want) })
	if w.sample.IntN(4) == 0 {
		fewer := maps.Clone(v.owners)
		delete(fewer, pick(w.sample, sorted(fewer)))
		wrong := w.assignment(fewer)
		r.assert("RequireAssignment", false, func(tb testing.TB) { w.g.RequireAssignment(tb, wrong) })
		r.assertBlocks("AwaitAssignment", "a partition is left out", func(ctx context.Context) error { return w.g.Assigned(ctx, wrong) })
	}
}

func (r *report) compareOwners(v view) {
	w := r.w
	for _, p := range sorted(v.subscribers) {
		want := ""
		if owner := v.owners[p]; owner != "" {
			want = w.member(owner).clientID
			r.assert("RequireOwner", true, func(tb testing.TB) { w.g.RequireOwner(tb, p.topic, p.index, want) })
		}
		if got, ok := w.g.Owner(p.topic, p.index); got != want || ok != (want != "") {
			r.differ("Owner", "%s has the owner %q, the clients say %q", p, got, want)
		}
	}
	p, m := pick(w.sample, sorted(v.subscribers)), pick(w.sample, w.all)
	switch {
	case m.incarnation == nil || len(r.differences) > 0:
	case v.owners[p] == m.name:
		r.assert("AwaitOwner", true, func(tb testing.TB) { w.g.AwaitOwner(tb, p.topic, p.index, m.clientID) })
	case w.sample.IntN(3) == 0:
		r.assert("RequireOwner", false, func(tb testing.TB) { w.g.RequireOwner(tb, p.topic, p.index, m.clientID) })
		r.assertBlocks("AwaitOwner", m.name+" does not own "+p.String(), func(ctx context.Context) error { return w.g.Owned(ctx, p.topic, p.index, m.clientID) })
	}
}

func (r *report) compareDoubleOwners(overlapped bool) {
	if got := r.w.g.DoubleOwners(); len(got) > 0 != overlapped {
		r.differ("DoubleOwners", "got %q; two clients held a partition at once: %t", got, overlapped)
	}
	r.assert("RequireNoDoubleOwner", !overlapped, r.w.g.RequireNoDoubleOwner)
}

func (r *report) compareInterruptions(v view) {
	got := map[partition][]gap{}
	for _, in := range r.w.g.Interruptions() {
		open := in.Regained.IsZero()
		if open != (in.To == "") || in.Duration() < 0 {
			r.differ("Interruptions", "%+v is inconsistent", in)
		}
		// Periods that ended before their topic was deleted may stay listed.
		if created, exists := r.w.created[in.Topic]; open || exists && !in.Lost.Before(created) {
			p := partition{in.Topic, in.Partition}
			got[p] = append(got[p], gap{from: memberName(in.From), to: memberName(in.To)})
		}
	}
	all := maps.Clone(got)
	maps.Copy(all, v.gaps)
	for _, p := range sorted(all) {
		if !matchGaps(v.gaps[p], got[p]) {
			r.differ("Interruptions", "of %s as {from to optional}: got %v, the clients had %v", p, got[p], v.gaps[p])
		}
	}
}

func (r *report) compareRevocations(v view) {
	var got []string
	for _, e := range r.w.g.History() {
		if e.Kind == groups.EventRevoked {
			for _, p := range flatten(e.Partitions) {
				got = append(got, revocation(memberName(e.ClientID), p))
			}
		}
	}
	if diff := v.revocations.diff(got); diff != "" {
		r.differ("EventRevoked", "%s", diff)
	}
}

func (r *report) compareMoves(v view, c change) (got []move) {
	w := r.w
	for _, m := range w.g.Moved() {
		got = append(got, move{partition{m.Topic, m.Partition}, memberName(m.From), memberName(m.To)})
	}
	slices.SortFunc(got, func(a, b move) int { return comparePartitions(a.partition, b.partition) })
	unchanged := slices.DeleteFunc(slices.Clone(w.lastMoved), func(m move) bool { return !slices.Contains(w.topics, m.topic) })
	switch v.rebalances {
	case none:
		r.covered = append(r.covered, "Moved: unchanged")
		if !slices.Equal(got, unchanged) {
			r.differ("Moved", "changed from %v to %v without a rebalance", unchanged, got)
		}
	case one:
		r.covered = append(r.covered, "Moved: exact")
		if !slices.Equal(got, v.moves) {
			r.differ("Moved", "got %v, the clients saw %v", got, v.moves)
			return got
		}
		// If the assignor ran with several inputs, RequireSticky may allow more moves.
		if sticky := len(got) == 0 || len(got) <= v.subscribers.fewestMoves(v.before); sticky || c.atomic {
			r.assert("RequireSticky", sticky, w.g.RequireSticky)
		}
		return got
	case unknown:
		// The callbacks do not show where the last rebalance began, but each move must have happened.
		r.covered = append(r.covered, "Moved: plausible")
		for _, m := range got {
			happened := slices.Contains(v.held[m.partition], m.from) && m.to == v.owners[m.partition] && m.from != m.to
			if !slices.Equal(got, unchanged) && (!happened || !slices.Contains(w.members, w.member(m.from))) {
				r.differ("Moved", "lists %v, but the partition's owners were %v", m, v.held[m.partition])
			}
		}
	}
	if len(got) == 0 {
		r.assert("RequireSticky", true, w.g.RequireSticky)
	}
	return got
}
