package fakekafka

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Assignment maps members to topics to partitions. A member is named by client ID,
// group.instance.id or member ID, as in [Group.Member]. In a wanted assignment, the name of a
// supervised process stands for all of its members, and maps to the union of their partitions.
type Assignment map[string]map[string][]int32

// Assignment returns what each member owns now. As for [Group.Owner], that includes partitions that
// a member has been told to revoke and has not given up yet. It names members by client ID, or by
// member ID if several share the client ID or a supervised process. A classic group of another type
// than "consumer", as in Kafka Connect, has no partitions; [GroupState] has the raw assignments.
func (g *Group) Assignment() Assignment {
	g.awaitOwnMembers()
	return assignmentOf(g.ownedState())
}

func assignmentOf(s GroupState) Assignment {
	a := Assignment{}
	names := memberNames(s)
	for _, m := range s.Members {
		a[names[m.ID]] = m.Owned
	}
	return a
}

// memberNames maps each member ID to a name that identifies the member: its client ID, or its
// member ID if the client ID is empty or ambiguous.
func memberNames(s GroupState) map[string]string {
	counts := display.NameCounts(s)
	names := map[string]string{}
	for _, m := range s.Members {
		names[m.ID] = m.ClientID
		if counts[m.ClientID] > 1 || m.ClientID == "" {
			names[m.ID] = m.ID
		}
	}
	return names
}

func (want Assignment) members() []string { return sorted.Keys(want) }

// membersByName indexes the members by client ID, instance ID and member ID.
func membersByName(s GroupState) map[string][]MemberState {
	index := map[string][]MemberState{}
	for _, m := range s.Members {
		names := []string{m.ClientID, m.InstanceID, m.ID}
		sorted.Sort(names)
		for _, name := range slices.Compact(names) {
			index[name] = append(index[name], m)
		}
	}
	return index
}

// matches reports whether the group has the wanted assignment, and returns a diff with one line per
// name. For a large assignment, it lists only the first names that differ. It runs on the control loop.
func (g *Group) matches(want Assignment, s GroupState) (bool, string) {
	ok, listed := true, false
	var lines []string
	used := map[string]bool{}
	candidates := membersByName(s)
	for _, name := range want.members() {
		named := s
		named.Members = candidates[name]
		if named.Members == nil {
			named.Members = candidates[display.OtherName(g.k.core.Prefix, name)]
		}
		if !diagnose.HasMember(named, name) {
			ok = false
			why := "no such member"
			if !listed { // list the group's members only once
				why = display.NoMember(s, name, g.k.numbers()).Error()
			}
			listed = true
			lines = append(lines, fmt.Sprintf("    %s: wanted %s; %s", display.Name(name), partitionsText(want[name]), why))
			continue
		}
		members, err := g.resolve(named, name)
		if err != nil {
			ok = false
			lines = append(lines, fmt.Sprintf("    %s: wanted %s; %v", display.Name(name), partitionsText(want[name]), err))
			continue
		}
		for _, m := range members {
			used[m.ID] = true
		}
		same, got := g.compareOwned(s, members, want[name])
		ok = ok && same
		if isListed := !same || len(want) <= diagnose.MaxMembers; isListed {
			lines = append(lines, fmt.Sprintf("    %s: %s", display.Name(name), got))
		}
	}
	if more := len(lines) - diagnose.MaxMembers; more > 0 {
		lines = append(lines[:diagnose.MaxMembers], fmt.Sprintf("    … and %d more that differ", more))
	}
	unwanted := 0
	for _, m := range g.k.numbers().Group(s).Members {
		if !used[m.ID] {
			ok = false
			if unwanted++; unwanted > diagnose.MaxMembers {
				continue
			}
			lines = append(lines, fmt.Sprintf("    %s: not wanted in the group; %s%s",
				diagnose.MemberLabel(m), diagnose.Owns(s, m), diagnose.Waiting(s, m)))
		}
	}
	if more := unwanted - diagnose.MaxMembers; more > 0 {
		lines = append(lines, fmt.Sprintf("    … and %d more that are not wanted", more))
	}
	return ok, fmt.Sprintf("%s, epoch %d%s\n%s", s.State, s.Epoch, diagnose.Held(s), strings.Join(lines, "\n"))
}

// compareOwned reports whether the members of one name own the wanted partitions between them, and
// describes what they own.
func (g *Group) compareOwned(s GroupState, members []MemberState, want map[string][]int32) (same bool, got string) {
	var owned map[string][]int32
	for _, m := range members {
		owned = progress.Union(owned, m.Owned)
	}
	if samePartitions(want, owned) {
		got = partitionsText(owned) + ", as wanted"
		if i := slices.IndexFunc(members, unsettled); i >= 0 {
			got += ", but it is not settled: " + cmp.Or(members[i].State, "it is still rebalancing")
		}
		return true, got
	}
	got = "wanted " + partitionsText(want) + "; "
	if len(members) == 1 {
		return false, got + diagnose.Owns(s, members[0]) + diagnose.Waiting(s, members[0])
	}
	got += fmt.Sprintf("its %d members own %s", len(members), partitionsText(owned))
	for _, m := range members[:min(len(members), diagnose.MaxMembers)] {
		got += fmt.Sprintf("\n        %s: %s%s", g.memberLabel(m), diagnose.Owns(s, m), diagnose.Waiting(s, m))
	}
	return false, got
}

func (g *Group) hasAssignment(want Assignment) assignmentCheck {
	return func(c *progress.Checker) (bool, string) {
		s, ok := g.k.core.Backend.GroupState(g.id)
		if !ok {
			return false, g.describeAbsence()
		}
		if !groupstate.Settled(s) && !c.Explains() {
			c.UnmetUntilSettled(g.id)
			return false, ""
		}
		same, got := g.matches(want, g.clientView(s))
		if !same {
			c.UnmetUntilChange(g.id)
			got += g.missingPartitionsText(want)
		}
		return same && groupstate.Settled(s), got
	}
}

// Assigned waits until the group is stable with exactly this assignment.
func (g *Group) Assigned(ctx context.Context, want Assignment) error {
	want = g.k.scopedAssignment(want)
	if err := g.checkID(); err != nil {
		return g.wrapError(fmt.Errorf("wanted an assignment: %w", err))
	}
	return g.explainMembers(g.untilLasting(ctx, "this assignment", g.hasAssignment(want), want.members()...), len(want), want.members()...)
}

// AwaitAssignment waits until the group is stable with exactly these members and partitions.
func (g *Group) AwaitAssignment(tb testing.TB, want Assignment) {
	tb.Helper()
	g.await(tb, func(ctx context.Context) error { return g.Assigned(ctx, want) })
}

// RequireAssignment fails the test unless the group is now stable with exactly this assignment.
// The failure shows a diff and the timeline.
func (g *Group) RequireAssignment(tb testing.TB, want Assignment) {
	tb.Helper()
	want = g.k.scopedAssignment(want)
	fatalIfError(tb, g.explainMembers(g.checkAssignmentNow("this assignment", g.hasAssignment(want)), len(want), want.members()...))
}

// Owner returns the client ID of a partition's owner, or its member ID if several members share the
// client ID or a supervised process. ok is false if there is no owner. Of several members of a share
// group it returns the first.
func (g *Group) Owner(topic string, partition int32) (member string, ok bool) {
	topic = g.k.Name(topic)
	g.awaitOwnMembers()
	s := g.ownedState()
	m, ok := ownerIn(s, topic, partition)
	if !ok {
		return "", false
	}
	return memberNames(s)[m.ID], true
}

func ownerIn(s GroupState, topic string, partition int32) (MemberState, bool) {
	for _, m := range s.Members {
		if slices.Contains(m.Owned[topic], partition) {
			return m, true
		}
	}
	return MemberState{}, false
}

func negativePartitionError(topic string, partition int32) error {
	return fmt.Errorf("wanted partition %d of %s: must be at least 0", partition, topic)
}

// missingPartitionText returns a clause for a message if the partition does not exist, and
// otherwise "".
func (g *Group) missingPartitionText(topic string, partition int32) string {
	if err := g.k.core.Backend.CheckPartition(topic, partition); err != nil {
		return "; " + err.Error()
	}
	return ""
}

// missingPartitionsText returns a line for each topic of the assignment whose highest partition
// does not exist.
func (g *Group) missingPartitionsText(a Assignment) string {
	last := map[string]int32{}
	for _, topics := range a {
		for topic, ps := range topics {
			for _, p := range ps {
				last[topic] = max(last[topic], p)
			}
		}
	}
	var missing []string
	for _, topic := range sorted.Keys(last) {
		if err := g.k.core.Backend.CheckPartition(topic, last[topic]); err != nil {
			missing = append(missing, err.Error())
		}
	}
	return lines(few(missing, "topics"))
}

func (g *Group) hasOwner(topic string, partition int32, member string) assignmentCheck {
	return func(c *progress.Checker) (bool, string) {
		s, ok := g.k.core.Backend.GroupState(g.id)
		if !ok {
			return false, g.describeAbsence()
		}
		s = g.clientView(s)
		owner, owned := ownerIn(s, topic, partition)
		named, err := g.resolve(s, member)
		isOwner := func(m MemberState) bool {
			// A partition of a share group has several owners, and ownerIn returns only the first.
			return m.ID == owner.ID || (s.Protocol == groupstate.Share && slices.Contains(m.Owned[topic], partition))
		}
		if owned && slices.ContainsFunc(named, isOwner) {
			return true, ""
		}
		if c.UnmetUntilChange(g.id); !c.Explains() {
			return false, ""
		}
		got, ambiguous := "it has no owner", err != nil && diagnose.HasMember(s, member)
		switch {
		case owned && ambiguous:
			got = display.Name(owner.ID) + " owns it"
		case owned:
			got = g.memberLabel(owner) + " owns it"
		}
		got += g.missingPartitionText(topic, partition)
		if ambiguous {
			got += "; " + err.Error()
		}
		return false, got + ": " + g.summary(s)
	}
}

// explainOwner is explainMembers for a call that expected this member to own a partition. It points
// out a name that no member has had.
func (g *Group) explainOwner(err error, member string) error {
	if err == nil {
		return nil
	}
	if !g.k.IsReal() && g.k.diagnose().Group(g.id).UnknownMember(member) {
		if g.k.numbers().IsLabel(g.snapshot(), member) {
			return g.wrapError(fmt.Errorf("%s: %w", display.LabelAdvice, err))
		}
		err = fmt.Errorf("%w\n    no member is named %q", err, display.Bounded(member))
	}
	return g.explainMembers(err, 0, member)
}

// Owned waits until a member owns a partition.
func (g *Group) Owned(ctx context.Context, topic string, partition int32, member string) error {
	topic = g.k.Name(topic)
	switch err := g.checkID(); {
	case err != nil:
		return g.wrapError(fmt.Errorf("wanted an owner: %w", err))
	case partition < 0:
		return g.wrapError(negativePartitionError(topic, partition))
	case member == "":
		return g.wrapError(fmt.Errorf("wanted %s-%d owned by a member without a name: pass its client id, instance id or member id",
			topic, partition))
	}
	wanted := fmt.Sprintf("%s-%d owned by %s", topic, partition, member)
	return g.explainOwner(g.untilLasting(ctx, wanted, g.hasOwner(topic, partition, member), member), member)
}

// AwaitOwner waits until a member, named by client ID, instance ID or member ID, owns a
// partition. For the name of a supervised process, any of its members may be the owner. While the
// name is ambiguous it keeps waiting, because one of the members may be about to leave.
func (g *Group) AwaitOwner(tb testing.TB, topic string, partition int32, member string) {
	tb.Helper()
	g.await(tb, func(ctx context.Context) error { return g.Owned(ctx, topic, partition, member) })
}

// RequireOwner fails the test unless the member, named as in AwaitOwner, owns the partition now.
func (g *Group) RequireOwner(tb testing.TB, topic string, partition int32, member string) {
	tb.Helper()
	topic = g.k.Name(topic)
	wanted := fmt.Sprintf("%s-%d owned by %s", topic, partition, member)
	err := g.checkAssignmentNow(wanted, g.hasOwner(topic, partition, member))
	fatalIfError(tb, g.explainOwner(err, member))
}
