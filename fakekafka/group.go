package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// GroupState is a snapshot of a group of any protocol, from [Group.State]. It has these fields,
// which [model.State] describes in full:
//
//	ID              string
//	Protocol        string                  // "classic", "consumer", "share" or "streams"
//	Type            string                  // a classic group's protocol type, such as "connect"
//	State           string                  // Kafka's name, such as "Stable" or "Empty"
//	Epoch           int32                   // the generation, or the group epoch
//	AssignmentEpoch int32                   // of the target assignment; not for classic groups
//	Assignor        string                  // such as "range"
//	Leader          string                  // the member ID of a classic group's leader
//	Members         []MemberState
//	PendingMembers  []string                // member IDs that were issued but have not joined
//	Offsets         []model.CommittedOffset // each has a Topic, Partition, Offset and more
//	PendingOffsets  []model.CommittedOffset // those of open transactions
//	HeldAt          []model.Step            // the held steps that block the group
type GroupState = model.State

// MemberState is one member of a [GroupState], or the result of [MemberHandle.State]. It has these
// fields, which [model.MemberState] describes in full:
//
//	ID                string
//	ClientID          string             // of the member's current client
//	DescribedClientID string             // the client ID that DescribeGroups returns
//	InstanceID        string             // "" for a dynamic member
//	Host              string             // such as "/127.0.0.1"
//	State             string             // such as "Stable", "Joining" or "Syncing"
//	Protocol          string             // the protocol that this member uses
//	Epoch             int32              // the generation, or the member epoch
//	Subscribed        []string           // topic names
//	SubscribedRegex   string
//	Target            map[string][]int32 // the final assignment: partitions by topic
//	Owned             map[string][]int32 // the assignment that was sent to the member
//	Revoking          map[string][]int32 // revoked, but not yet acknowledged
//	Assignment        []byte             // a classic assignment, as the leader wrote it
//	LastHeartbeat     time.Time
//	SessionDeadline   time.Time          // zero while no session timer runs
//	ParkedIn          string             // the waiting request: "join", "sync" or ""
//	ProcessID         string             // of a streams member
//	ActiveTasks       []string           // of a streams member, such as "0_1"
//	StandbyTasks      []string           // of a streams member
type MemberState = model.MemberState

// Event is an entry in [Group.History] or [Cluster.Events]. [model.EventKind] lists a group's kinds
// of event, and [EventFault] is one of the cluster's. An event has these fields, which [model.Event]
// describes in full. Those that do not apply are zero.
//
//	At         time.Time
//	Group      string
//	Kind       model.EventKind    // such as groups.EventJoined
//	Member     string             // the member ID
//	ClientID   string             // the member's current client, or the sender of the request
//	InstanceID string
//	Replaces   string             // the previous member ID of a static member that returned
//	Epoch      int32              // the generation, or the group or member epoch
//	Cause      string             // such as "session timeout of 45s passed"
//	Partitions map[string][]int32 // the affected partitions by topic
//	Offset     int64              // the committed offset
type Event = model.Event

// Group is the handle of a consumer group, share group or streams group. The group need not exist
// yet.
type Group struct {
	k    *Cluster
	id   string
	only *ledger.Topics // see Only; a pointer keeps Group comparable
}

// Group returns the handle of a group.
func (k *Cluster) Group(id string) *Group { return &Group{k: k, id: k.Name(id)} }

// ID returns the group ID.
func (g *Group) ID() string { return g.id }

// checkID returns an error if no member could join a group with this ID.
func (g *Group) checkID() error {
	if g.id == "" {
		return errors.New("the group has no name: pass its group.id to Group or Join")
	}
	if len(g.id) > math.MaxInt16 {
		return fmt.Errorf("the group's name has %d bytes; Kafka allows %d", len(g.id), math.MaxInt16)
	}
	return nil
}

// checkNameAtEnd makes the end of the test report a call that has succeeded for a misspelled group. A real
// cluster forgets deleted groups, and a search's fault can end a run before its groups exist.
func (g *Group) checkNameAtEnd(call, remedy string) {
	if k := g.k; !k.IsReal() && !k.hasFaults() {
		k.embedded().Faults.NoteGroupCall(fault.GroupCall{Scope: k.core.Prefix, Group: g.id, Name: call, Remedy: remedy})
	}
}

// State returns a consistent snapshot of the group. If the group does not exist, Protocol and
// State are empty.
func (g *Group) State() GroupState {
	g.awaitOwnMembers()
	return g.snapshot()
}

// snapshot is like State, but never waits for a search.
func (g *Group) snapshot() GroupState {
	s := GroupState{ID: g.id}
	g.k.core.Backend.Look(func() {
		if have, ok := g.k.core.Backend.GroupState(g.id); ok {
			s = g.withoutGuests(have)
			g.describeClients(s.Members)
		}
	})
	return s
}

// History returns the group's events in order. A cluster whose history is full drops commits before
// other events.
//
// A rebalance is a [groups.EventRebalance], or a [groups.EventEpoch] in a KIP-848 group. The Cause
// of the event gives its reason. History omits the timeline's "time limit" rows, because they
// depend on the machine's load.
func (g *Group) History() []Event { return g.k.embedded().Journal.History(g.id) }

// groupError is an error that shows a group's timeline.
type groupError struct {
	g *Group
	error
	events int // of the timeline
}

func (e *groupError) Unwrap() error { return e.error }

// fatalIfError stops the test if err is not nil. It records how much of a timeline the failure
// shows, so that the end of the test does not log that part again.
func fatalIfError(tb testing.TB, err error) {
	tb.Helper()
	if err == nil {
		return
	}
	var groupErr *groupError
	if errors.As(err, &groupErr) && core.RemoteOf(tb).Limit == nil { // a remote failure is not in the test's log
		groupErr.g.k.shown.Add(groupErr.g.id, groupErr.events)
		_ = err.Error() // as in Cluster.await
		groupErr.g.k.beforeFatal(tb)
	}
	tb.Fatal(err)
}

// isUnsupported reports whether a group has no state only because a real cluster does not describe its type.
func (g *Group) isUnsupported() bool {
	kind, _ := g.k.core.Backend.UnsupportedGroup(g.id)
	return kind != ""
}

// describeAbsence explains why the group has no state. It runs on the control loop.
func (g *Group) describeAbsence() string { return progress.Absence(g.k.core.Backend, g.id) }

// progress returns the checker for a wait that begins now.
func (k *Cluster) progress() *progress.Checker {
	return progress.NewChecker(k.core.Backend, k.core.Prefix, k.core.Options.ReactionLimit())
}

// untilMembers waits for a state of the group's members. In lockstep, it lets the group grow to size,
// unless that is coordinator.AnySize. check uses c.
func (g *Group) untilMembers(ctx context.Context, c *progress.Checker, size int, joiners *progress.Joiners, wanted string, check func() (ok bool, got string)) error {
	return g.k.waits.Until(ctx, wait.Spec{
		Wanted: wanted, Check: wait.Condition(check), Group: g.id, Size: &size, AwaitsSearch: true, Checker: c, Joiners: joiners,
	})
}

// assignmentCheck evaluates a condition on the members' partitions. It may omit got unless c explains.
type assignmentCheck func(c *progress.Checker) (ok bool, got string)

// untilLasting waits for an assignment of the named members that no restart or control call is about to change.
func (g *Group) untilLasting(ctx context.Context, wanted string, check assignmentCheck, members ...string) error {
	c := g.k.progress()
	return g.untilMembers(ctx, c, coordinator.AnySize, nil, wanted, func() (bool, string) {
		ok, got := check(c)
		return c.Lasting(g.id, ok || g.settledAfterGuests(members...), got)
	})
}

// checkAssignmentNow is checkMembersNow for an assignmentCheck.
func (g *Group) checkAssignmentNow(wanted string, check assignmentCheck) error {
	c := g.k.progress()
	return g.checkMembersNow(wanted, func() (bool, string) { return check(c) })
}

// Stable waits until the group is stable with n members; the context bounds the wait.
func (g *Group) Stable(ctx context.Context, n int) error {
	if n < 0 {
		return g.wrapError(fmt.Errorf("wanted a stable group of %d members: must be at least 0", n))
	}
	if err := g.checkID(); err != nil {
		return g.wrapError(fmt.Errorf("wanted a stable group: %w", err))
	}
	c := g.k.progress()
	wanted := "a stable group of " + count(n, "member")
	err := g.untilMembers(ctx, c, n, c.Replacements(g.id, n), wanted, func() (bool, string) { return c.Stable(g.id, n) })
	if err == nil && n == 0 {
		name := fmt.Sprintf(g.k.pick("Group(%q).AwaitStable(t, 0)", "the wait for 0 members of %q"), g.id)
		g.checkNameAtEnd(name, "correct the name; to check that a group does not exist, "+g.k.pick("use Cluster.Groups", "list the groups"))
	}
	return g.explain(err, diagnose.Wait{For: diagnose.Members, Size: n, ExactSize: true})
}

// AwaitStable waits until the group is stable and each of its n members has received its final
// assignment. That includes partitions that have been added to a subscribed topic, and the effects
// of calls such as [MemberHandle.Fence] on members that are not paused. If the client of a static
// member is gone, a starting process has as much time to replace it as in [Group.AwaitLag]. After a
// restart, that applies to each static member of the process.
//
// With n = 0 it waits until the group is empty or does not exist. A misspelled group fails the test at
// its end, as for [Group.Hold], except on a real cluster.
//
// After [Group.Lockstep], it admits the clients that bring the group to n members. It does not
// return while a client waits that was never admitted, unless [Group.Admit] has left it out.
//
// It returns as soon as the broker has sent the last assignment, usually before the clients'
// rebalance callbacks have run and before they fetch. [Group.AwaitFetching] waits for both.
func (g *Group) AwaitStable(tb testing.TB, n int) {
	tb.Helper()
	g.await(tb, func(ctx context.Context) error { return g.Stable(ctx, n) })
}

// ExpectMembers delays the group's next assignment until the group has n members. Call it before
// the workers start, so that they share the first generation or target assignment. After
// [WaitLimit] the group continues with the members that it has; the timeline and later failures
// report this.
//
// A stopping process leaves while the other members keep waiting. If its client cannot leave within
// 1 s, for example because it owns partitions, the group continues as it does after WaitLimit.
// [App.Stop] first waits up to half of WaitLimit if starting processes could bring the group to n. A
// process that has yet to join can add any number of members.
//
// After [Group.Lockstep], it admits the clients that bring the group to n members, as AwaitStable
// does, but returns at once. The request has no time limit, and ends with the next admission or
// AwaitStable.
func (g *Group) ExpectMembers(n int) error {
	g.k.helper.Helper()
	if err := g.checkID(); err != nil {
		return g.k.reportError("ExpectMembers", err)
	}
	if n < 1 {
		return g.k.reportError("ExpectMembers", fmt.Errorf("%d members: must be at least 1", n))
	}
	err := g.k.embedded().Controls.ExpectMembers(g.id, n, g.k.core.Options.WaitLimit)
	return g.k.reportError("ExpectMembers", err)
}

// Rebalance starts a rebalance. A classic group enters PreparingRebalance, and any other group
// increments its epoch.
func (g *Group) Rebalance() error {
	g.k.helper.Helper()
	err := g.k.embedded().Controls.Run(g.id, func(now time.Time, s *groups.Shard) (groups.Effects, error) {
		if _, ok := s.State(g.id); !ok {
			return groups.Effects{}, fmt.Errorf("there is no such group; %s",
				g.k.diagnose().ExistingGroups())
		}
		return s.Rebalance(now, g.id, g.k.pick("requested by the test", "on request"))
	})
	return g.k.reportError(g.k.pick("Rebalance of group ", "cannot rebalance group ")+g.id, err)
}

// MoveCoordinator makes a broker the group's coordinator. Members get NOT_COORDINATOR, find the
// new coordinator and keep their generation or epoch. It does nothing if the broker is already
// the coordinator. With one broker, use [Group.ReloadCoordinator].
func (g *Group) MoveCoordinator(broker int) error {
	g.k.helper.Helper()
	err := g.k.embedded().Controls.MoveCoordinator(g.id, int32(broker))
	return g.k.reportError(g.k.pick("MoveCoordinator of group ", "cannot move the coordinator of group ")+g.id, err)
}

// ReloadCoordinator makes the group's coordinator reload its state from __consumer_offsets, as
// after a restart. Waiting requests get NOT_COORDINATOR. Members keep their generation or epoch.
// As in Kafka, a reload before the end of a classic rebalance undoes a leave or an eviction.
func (g *Group) ReloadCoordinator() error {
	g.k.helper.Helper()
	err := g.k.embedded().Controls.ReloadCoordinator(g.id)
	return g.k.reportError(g.k.pick("ReloadCoordinator of group ", "cannot reload the coordinator of group ")+g.id, err)
}
