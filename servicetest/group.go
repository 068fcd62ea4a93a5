package servicetest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/search/capture"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/traffic"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file has the waits and checks for a testbed's group. An instance may have any number of
// members.

// failGroup stops the run, because the group of these instances does not work. why may be nil.
func (b *testbed) failGroup(names []string, why *giveUp, format string, args ...any) {
	p := &report.Problem{Kind: verdict.Unstable, Headline: fmt.Sprintf(format, args...)}
	s := b.g.State()
	absent := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return len(display.MembersNamed(s, name)) > 0 })
	if len(absent) == 1 {
		p.Instance = absent[0]
	}
	b.reportWait(p, nil, diagnose.Wait{For: diagnose.Members, Size: len(names), Named: names}, why)
}

// awaitFetching waits until each owner has a position, so that it gets all later input.
func (b *testbed) awaitFetching() {
	ctx, cancel := context.WithTimeout(context.Background(), b.timeouts.Long)
	defer cancel()
	fetching := make(chan error, 1)
	go func() { fetching <- b.g.Only(b.service.In).Fetching(ctx) }()
	why := b.poll(func() wait.Sample { return wait.Sample{Met: len(fetching) > 0} })
	cancel()
	err, got := <-fetching, ""
	if why == nil && err != nil {
		why = &giveUp{waited: b.timeouts.Long}
	}
	if unmet, ok := errors.AsType[*wait.Error](err); ok {
		for line := range strings.Lines(unmet.Saw) {
			got += "; " + strings.TrimSpace(line)
		}
	}
	if why != nil {
		b.failGroup([]string{"a"}, why, "wanted a stable group that fetches every partition of %s%s", b.service.In, got)
	}
}

// checkLeft notes an instance that has stopped without leaving the group.
func (b *testbed) checkLeft(name string) {
	res := capture.Run(capture.Config{TB: b.t}, func(t *capture.T) { b.g.RequireLeft(t, name) })
	if res.Failure != nil && !b.hasNoted(verdict.NotLeft) {
		p := &report.Problem{Kind: verdict.NotLeft, Instance: name}
		p.SetMessage(res.Failure.Text)
		p.ShortenMessage("")
		b.report(p, nil)
	}
}

// settle waits until the instances share the group, and have handled input in every partition without
// another rebalance.
func (b *testbed) settle(names ...string) { b.settleFor(0, names...) }

// settleFor is like settle, but the group must then stay stable for d.
func (b *testbed) settleFor(d time.Duration, names ...string) {
	first := b.g.State().Epoch
	for {
		epoch := b.awaitMembers(first, names)
		b.input.SendToAll(1)
		b.awaitResults()
		hasChanged := func() bool {
			s := b.g.State()
			return s.Epoch != epoch || !groupstate.Settled(s)
		}
		if !b.linger(d, hasChanged) {
			return
		}
	}
}

// awaitMembers waits for a stable group in which each instance has a member, and returns its epoch.
// Output does not extend this wait, because a group can work between endless rebalances.
func (b *testbed) awaitMembers(firstEpoch int32, names []string) int32 {
	const spareRebalances, perMember = 10, 4
	var s fakekafka.GroupState
	fail := func(why *giveUp, state string) {
		if blocker := blockerOf(s); blocker != "" {
			state += "; " + blocker
		}
		b.failGroup(names, why, "wanted a stable group with %s; after %s, %s",
			strings.Join(names, " and "), textfmt.Count(int(s.Epoch-firstEpoch), "rebalance"), state)
	}
	b.isSettling = true
	why := b.poll(func() wait.Sample {
		s = b.g.State()
		b.maxMembers = max(b.maxMembers, len(s.Members))
		if int(s.Epoch-firstEpoch) > spareRebalances+perMember*b.maxMembers {
			fail(nil, "the group is still rebalancing")
		}
		return wait.Sample{Met: isShared(s, names...)}
	})
	if why != nil {
		fail(why, fmt.Sprintf("it is %s with %s", cmp.Or(s.State, "absent"), textfmt.Count(len(s.Members), "member")))
	}
	b.isSettling = false
	return s.Epoch
}

// isShared reports whether a group is stable, and has a member of each instance.
func isShared(s fakekafka.GroupState, names ...string) bool {
	isAbsent := func(name string) bool { return len(display.MembersNamed(s, name)) == 0 }
	return groupstate.Settled(s) && !slices.ContainsFunc(names, isAbsent)
}

// blockerOf names the instance for which a rebalance is waiting, or returns "".
func blockerOf(s fakekafka.GroupState) string {
	for _, m := range s.Members {
		if s.State == groupstate.PreparingRebalance && groupstate.ShowsJoins(s) && m.ParkedIn == "" {
			return fmt.Sprintf("the rebalance waits for instance %q to rejoin", display.Bounded(m.ClientID))
		}
	}
	return ""
}

// requireRejoins fails instances that leave the group at every rebalance. Each return starts the next
// rebalance, so such a group settles only if they happen to return together.
func (b *testbed) requireRejoins(names ...string) {
	const repeats = 3
	leaves := func() int {
		return len(slices.DeleteFunc(b.g.History(), func(e fakekafka.Event) bool { return e.Kind != groups.EventLeft }))
	}
	for n, before := 0, 0; leaves() > before; n++ {
		if n == repeats {
			b.failGroup(names, nil, "wanted a stable group with %s; they leave it at every rebalance, and each return starts another",
				strings.Join(names, " and "))
		}
		before = leaves()
		_ = b.g.Rebalance()
		b.settle(names...)
	}
}

// owners returns the sorted names of the instances that own a partition with input.
func (b *testbed) owners() []string {
	return slices.Compact(slices.Sorted(maps.Values(b.checker.Owners())))
}

// working returns the preferred instance, or another one if that is a standby without input.
func (b *testbed) working(preferred string) string {
	if owners := b.owners(); len(owners) == 1 && b.apps[owners[0]] != nil {
		return owners[0]
	}
	return preferred
}

// staysByDesign reports whether an instance is not meant to leave the group when it stops.
func (b *testbed) staysByDesign(name string) bool {
	s := b.g.State()
	isStatic := func(m fakekafka.MemberState) bool { return m.InstanceID != "" }
	return groupstate.IsStreams(s) || slices.ContainsFunc(display.MembersNamed(s, name), isStatic)
}

// requireRecovery ends a deployment. The group must have recovered without a timeout, and the service
// must handle more input instead of parking it.
func (b *testbed) requireRecovery() {
	for _, e := range b.g.History() {
		// A static member expires by design if its instance takes longer to restart than its session lasts.
		// So does a member that has not left, which is already a problem.
		isUnexpected := e.InstanceID == "" && !b.hasNoted(verdict.NotLeft)
		if e.Kind == groups.EventExpired && b.apps[e.ClientID] != nil && isUnexpected {
			b.failExpired(e)
		}
	}
	b.checker.Recover()
	b.input.SendToAll(1)
}

func (b *testbed) failExpired(e fakekafka.Event) {
	b.failGroup(nil, nil, "a member of instance %q expired without any fault: %s", e.ClientID, e.Cause)
}

func (b *testbed) watchGroup() (news func() []fakekafka.Event) {
	return traffic.WatchGroup(b.k, b.service.Group)
}
