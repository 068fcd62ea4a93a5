// Package guests decides how the fault TakePartitions acts on one group. A guest is a scripted member
// that joins the group, consumes nothing and leaves. An obstacle is the reason, as the report words
// it, why guests get no partition. Package inject decides how long each phase may last.
package guests

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Assignors sort members by ID, which begins with the client ID. These sort first and last.
const (
	Name     = "(explore)"
	lastName = "~explore"
)

// IsGuest reports whether a client ID is that of a guest.
func IsGuest(client string) bool { return client == Name || client == lastName }

// Obstacle returns why guests cannot take partitions from a group, or "".
func Obstacle(f core.GroupFacts) string {
	classic := f.Protocol == groupstate.Classic
	switch total, _ := partitionsOf(f); {
	case len(f.Members) == 0:
		return "it has no members"
	case f.Protocol == groupstate.Share || f.Protocol == groupstate.Streams:
		return "it is a " + f.Protocol + " group"
	case classic && f.Type != "consumer":
		return fmt.Sprintf("it has the protocol type %.100q", f.Type)
	case classic && !f.KnownAssignor:
		return fmt.Sprintf("it uses the custom strategy %.100q", f.Assignor)
	case f.ExpectsMembers: // a search does not allow Lockstep
		return "ExpectMembers delays its next assignment"
	case total <= len(f.Members) && keepsOnlyPartition(f.State):
		return "no member has a second partition to give up"
	}
	return ""
}

// partitionsOf counts the partitions of all topics that a group reads, and of the largest one.
func partitionsOf(f core.GroupFacts) (total, largest int) {
	for _, n := range f.Topics {
		total, largest = total+n, max(largest, n)
	}
	return total, largest
}

// keepsOnlyPartition reports whether the group's assignor lets a member keep its only partition.
func keepsOnlyPartition(s model.State) bool {
	if s.Protocol == groupstate.Consumer {
		return s.Assignor == "uniform" || s.Assignor == "range"
	}
	allStatic := !slices.ContainsFunc(s.Members, func(m model.MemberState) bool { return m.InstanceID == "" })
	return allStatic || isSticky(s.Assignor) // static members sort first
}

func isSticky(assignor string) bool { return strings.HasSuffix(assignor, "sticky") }

func countPartitions(byTopic map[string][]int32) (n int) {
	for _, partitions := range byTopic {
		n += len(partitions)
	}
	return n
}

// Set is the guests of one group.
type Set struct {
	*core.Guests
	partitions int // of the group's topics when the guests joined
}

// Join adds guests that resemble the members of a group, or returns the obstacle. session is the
// session timeout of a classic member, which the broker has accepted. The caller closes the set.
func Join(g *core.Guests, session time.Duration, hidden bool) (_ *Set, obstacle string) {
	f := g.Facts()
	if obstacle = Obstacle(f); obstacle != "" {
		return nil, obstacle
	}
	spec := core.GuestSpec{
		Client: Name, Guest: true, Consumer: f.Protocol == groupstate.Consumer, Topics: sorted.Keys(f.Topics),
		// A group waits for the longest rebalance timeout of its members, which must not change.
		Session: session, Rebalance: time.Second,
	}
	if !spec.Consumer {
		spec.Assignors = []string{f.Assignor}
	}
	specs := []core.GuestSpec{spec}
	total, largest := partitionsOf(f)
	// A topic's only partition goes to the first member in most clients, and to the last in kafka-go.
	if byOrder := !spec.Consumer && !isSticky(f.Assignor); byOrder && largest <= len(f.Members) {
		spec.Client = lastName
		specs = append(specs, spec)
	}
	if hidden {
		g.Hide(Name, lastName)
	}
	if err := g.Join(specs); err != nil {
		g.Close()
		return nil, "no member could join: " + err.Error()
	}
	return &Set{g, total}, ""
}

// AwaitMove waits until the guests own partitions while the process is a member, and describes them.
// Otherwise it returns the obstacle. Both results are empty if ctx ends first.
func (s *Set) AwaitMove(ctx context.Context, p core.Process) (taken, obstacle string) {
	interrupted := s.await(ctx, func(f core.GroupFacts) bool {
		if slices.Contains(f.Processes, any(p)) { // some clients leave, and return as a new member
			taken, obstacle = describeTaken(f), s.failure(f)
		}
		return taken != "" || obstacle != ""
	})
	switch {
	case taken != "":
		return taken, ""
	case interrupted:
		return "", "the test held requests or delayed the assignment"
	}
	return "", obstacle
}

// Stay waits until ctx ends.
func (s *Set) Stay(ctx context.Context) { s.await(ctx, func(core.GroupFacts) bool { return false }) }

// AwaitRecovery waits until the group has assigned all partitions again, or ctx ends.
func (s *Set) AwaitRecovery(ctx context.Context) { s.await(ctx, s.allAssigned) }

// await waits for a condition. It ends early, and reports that, if the test blocks requests or the
// group. The test's waits last until the guests are gone, so guests must not wait for the test.
func (s *Set) await(ctx context.Context, cond func(core.GroupFacts) bool) (interrupted bool) {
	s.Await(ctx, func(f core.GroupFacts) bool {
		interrupted = f.HoldsRequests || len(f.HeldAt) > 0 || f.ExpectsMembers
		return cond(f) || interrupted
	})
	return interrupted
}

func describeTaken(f core.GroupFacts) string {
	var parts []string
	for _, guest := range f.Guests {
		for _, topic := range sorted.Keys(guest.Owned) {
			for _, p := range guest.Owned[topic] {
				parts = append(parts, fmt.Sprintf("%s-%d", textfmt.Printable(topic), p))
			}
		}
	}
	return textfmt.JoinFirst(parts, textfmt.MaxItems)
}

// failure returns why guests without partitions will not get any, or "".
func (s *Set) failure(f core.GroupFacts) string {
	targeted := 0
	for _, guest := range f.Guests {
		if guest.Err != nil {
			return "it rejected another member: " + guest.Err.Error()
		}
		i := slices.IndexFunc(f.Members, func(m model.MemberState) bool { return m.ID == guest.ID && m.Epoch == f.Epoch })
		if i < 0 {
			return ""
		}
		targeted += countPartitions(f.Members[i].Target)
	}
	if s.allAssigned(f) && targeted == 0 {
		return "its assignor moved no partition"
	}
	return ""
}

// allAssigned reports whether the group has finished its rebalance. Between the two rounds of a
// cooperative one it is stable too, but some partitions have no owner.
func (s *Set) allAssigned(f core.GroupFacts) bool {
	n := 0
	for _, m := range f.Members {
		n += countPartitions(m.Owned)
	}
	return groupstate.Settled(f.State) && n >= s.partitions
}
