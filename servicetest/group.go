package servicetest

import (
	"fmt"
	"slices"
	"strings"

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

// awaitMembers waits for a stable group in which each instance has a member, and returns its epoch.
// Output does not extend this wait, because a group can work between endless rebalances.
func (r *trial) awaitMembers(names ...string) (epoch int32) {
	first := r.g.State().Epoch
	why := r.poll(func() wait.Sample {
		s := r.g.State()
		epoch = s.Epoch
		isAbsent := func(name string) bool { return len(display.MembersNamed(s, name)) == 0 }
		return wait.Sample{Met: groupstate.Settled(s) && !slices.ContainsFunc(names, isAbsent)}
	})
	if why != "" {
		r.failGroup(names, "wanted a stable group with %s; got none after %s\n    %s",
			strings.Join(names, " and "), textfmt.Count(int(epoch-first), "rebalance"), why)
	}
	return epoch
}

// settle waits until the instances have handled input in every partition without a rebalance.
func (r *trial) settle(names ...string) {
	const spareRebalances = 10 // beyond two for each member
	for n := 0; ; n++ {
		epoch := r.awaitMembers(names...)
		r.ledger.SendToAll(1)
		r.awaitResults()
		switch s := r.g.State(); {
		case s.Epoch == epoch && groupstate.Settled(s):
			return
		case n > spareRebalances+2*len(s.Members):
			r.failGroup(names, "wanted a stable group with %s; it has rebalanced again %d times", strings.Join(names, " and "), n)
		}
	}
}

// awaitOwner returns an instance that owns a partition with input.
func (r *trial) awaitOwner() string {
	var owners []string
	if why := r.poll(func() wait.Sample {
		owners = r.ledger.Owners()
		return wait.Sample{Met: len(owners) > 0}
	}); why != "" {
		r.failGroup(nil, "wanted an instance to own a partition of %s\n    %s", r.In, why)
	}
	return owners[0]
}

// staysByDesign reports whether an instance is not meant to leave the group when it stops.
func (r *trial) staysByDesign(name string) bool {
	s := r.g.State()
	isStatic := func(m fakekafka.MemberState) bool { return m.InstanceID != "" }
	return groupstate.IsStreams(s) || slices.ContainsFunc(display.MembersNamed(s, name), isStatic)
}

// requireNoExpiry fails if the group has recovered only because a member timed out.
func (r *trial) requireNoExpiry() {
	for _, e := range r.g.History() {
		if e.Kind == groups.EventExpired && r.apps[e.ClientID] != nil {
			r.failGroup(nil, "a member of %s expired without any fault: %s", e.ClientID, e.Cause)
		}
	}
}
