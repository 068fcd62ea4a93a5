package servicetest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file has the waits and checks for a trial's group. An instance may have any number of members.

func (r *trial) needMembers() {
	if !r.joins {
		r.t.Skipf("the service commits to group %s, but does not join it", r.Group)
	}
}

func (r *trial) failGroup(names []string, format string, args ...any) {
	core.Of(r.k).FailMembers(r.t, fmt.Errorf(format, args...), r.Group, names)
}

// settle waits until the instances share the group, and have handled input in every partition without
// another rebalance.
func (r *trial) settle(names ...string) { r.settleFor(0, names...) }

// settleFor is like settle, but the group must then stay stable for d.
func (r *trial) settleFor(d time.Duration, names ...string) {
	first := r.g.State().Epoch
	for {
		epoch := r.awaitMembers(first, names)
		r.ledger.SendToAll(1)
		r.awaitResults()
		hasChanged := func() bool {
			s := r.g.State()
			return s.Epoch != epoch || !groupstate.Settled(s)
		}
		if !r.linger(d, hasChanged) {
			return
		}
	}
}

// awaitMembers waits for a stable group in which each instance has a member, and returns its epoch.
// Output does not extend this wait, because a group can work between endless rebalances.
func (r *trial) awaitMembers(firstEpoch int32, names []string) int32 {
	const spareRebalances, perMember = 10, 4
	var s fakekafka.GroupState
	fail := func(why string) {
		for _, m := range s.Members {
			if s.State == groupstate.PreparingRebalance && m.ParkedIn == "" {
				why += "; the rebalance waits for " + display.Name(m.ClientID) + " to rejoin"
				break
			}
		}
		r.failGroup(names, "wanted a stable group with %s; after %s, %s",
			strings.Join(names, " and "), textfmt.Count(int(s.Epoch-firstEpoch), "rebalance"), why)
	}
	why := r.poll(func() wait.Sample {
		s = r.g.State()
		r.maxMembers = max(r.maxMembers, len(s.Members))
		if int(s.Epoch-firstEpoch) > spareRebalances+perMember*r.maxMembers {
			fail("the group is still rebalancing")
		}
		isAbsent := func(name string) bool { return len(display.MembersNamed(s, name)) == 0 }
		return wait.Sample{Met: groupstate.Settled(s) && !slices.ContainsFunc(names, isAbsent)}
	})
	if why != "" {
		fail(why)
	}
	return s.Epoch
}

// requireRejoins fails instances that leave the group at every rebalance. Each return starts the next
// rebalance, so such a group settles only if they happen to return together.
func (r *trial) requireRejoins(names ...string) {
	const repeats = 3
	leaves := func() int {
		return len(slices.DeleteFunc(r.g.History(), func(e fakekafka.Event) bool { return e.Kind != groups.EventLeft }))
	}
	for n, before := 0, 0; leaves() > before; n++ {
		if n == repeats {
			r.failGroup(names, "wanted a stable group with %s; they leave it at every rebalance, and each return starts another",
				strings.Join(names, " and "))
		}
		before = leaves()
		_ = r.g.Rebalance()
		r.settle(names...)
	}
}

// working returns the preferred instance, or another one if that is a standby without input.
func (r *trial) working(preferred string) string {
	if owners := r.ledger.Owners(); len(owners) == 1 && r.apps[owners[0]] != nil {
		return owners[0]
	}
	return preferred
}

// staysByDesign reports whether an instance is not meant to leave the group when it stops.
func (r *trial) staysByDesign(name string) bool {
	s := r.g.State()
	isStatic := func(m fakekafka.MemberState) bool { return m.InstanceID != "" }
	return groupstate.IsStreams(s) || slices.ContainsFunc(display.MembersNamed(s, name), isStatic)
}

// requireRecovery ends a deployment. The group must have recovered without a timeout, and the service
// must handle more input instead of parking it.
func (r *trial) requireRecovery() {
	for _, e := range r.g.History() {
		// A static member expires by design if its instance takes longer to restart than its session lasts.
		if e.Kind == groups.EventExpired && r.apps[e.ClientID] != nil && e.InstanceID == "" {
			r.failGroup(nil, "a member of %s expired without any fault: %s", e.ClientID, e.Cause)
		}
	}
	r.ledger.ForbidParking()
	r.ledger.SendToAll(1)
}
