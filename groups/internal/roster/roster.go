// Package roster implements the membership that share groups (KIP-932) and streams groups (KIP-1071)
// have in common: epochs, sessions, removal and the layout of their records.
//
// Invariants:
//   - Durable state changes only by records, in log.go.
//   - No request waits. Every heartbeat gets its response in the same step.
//   - A member is removed in one batch that also increments the group epoch.
//   - Members are ordered by client ID and arrival, so assignments do not depend on random IDs.
package roster

import (
	"cmp"
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/control"
	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/shortcut"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Env is what a coordinator and its groups share.
type Env struct {
	Ctx       *effects.Context
	Groups    *directory.Directory
	Controls  *control.Enforcer
	Shortcuts *shortcut.Switches
}

// Roster is embedded in a share or streams group. It implements the methods of directory.Group that
// are the same for both.
type Roster[M AnyMember] struct {
	*Env
	ID                          string
	GroupEpoch, AssignmentEpoch int32
	Members                     map[string]M

	schema     *Schema
	protocol   Protocol[M]
	assignedAt int64 // Unix milliseconds; 0 before the first assignment
	arrivals   int
}

// Protocol is what a roster needs from the group that embeds it.
type Protocol[M any] interface {
	NewMember() M
	// NextEpoch returns the record that increments the group epoch and changes nothing else.
	NextEpoch() model.Record
	// ApplyValue applies a record of any type but the target's epoch. A nil value is a tombstone.
	ApplyValue(typ int16, m M, value []byte) error
	// Assign computes the target assignment if one is due.
	Assign() *effects.Error
}

// AnyMember is a pointer to a struct that embeds Member.
type AnyMember interface{ common() *Member }

// Member is the part of a member that a roster manages.
type Member struct {
	ID, ClientID, ClientHost string
	Epoch, PreviousEpoch     int32
	// Revocation is the rebalance timeout of a member that must revoke tasks.
	Revocation effects.Timer

	arrival       int
	session       effects.Timer
	lastHeartbeat time.Time
}

func (m *Member) common() *Member { return m }

// New returns the roster of a new group.
func New[M AnyMember](env *Env, id string, schema *Schema, protocol Protocol[M]) Roster[M] {
	return Roster[M]{Env: env, ID: id, GroupEpoch: 1, AssignmentEpoch: 1, Members: map[string]M{}, schema: schema, protocol: protocol}
}

// Find returns the group of type G that a request that writes finds, or the error for a group that is
// missing or of another type.
func Find[G directory.Group](env *Env, schema *Schema, id string) (g G, err *effects.Error) {
	e := env.Groups.ForWrite(id)
	if e == nil {
		return g, membership.GroupNotFound(id)
	}
	g, ok := e.Group.(G)
	if !ok {
		return g, membership.WrongGroupType(id, schema.Protocol)
	}
	return g, nil
}

// Epoch returns the group epoch.
func (r *Roster[M]) Epoch() int32 { return r.GroupEpoch }

// Empty reports whether the group has no members.
func (r *Roster[M]) Empty() bool { return len(r.Members) == 0 }

// Size returns the number of members.
func (r *Roster[M]) Size() int { return len(r.Members) }

// HasMember reports whether a member has this ID.
func (r *Roster[M]) HasMember(id string) bool {
	_, ok := r.Members[id]
	return ok
}

// Ordered returns the members by client ID and arrival.
func (r *Roster[M]) Ordered() []M {
	return sorted.ValuesFunc(r.Members, func(x, y M) int {
		a, b := x.common(), y.common()
		return cmp.Or(cmp.Compare(a.ClientID, b.ClientID), cmp.Compare(a.arrival, b.arrival))
	})
}

// Event returns an event about a member.
func (r *Roster[M]) Event(member M, kind model.EventKind, partitions map[string][]int32) model.Event {
	m := member.common()
	return model.Event{Group: r.ID, Kind: kind, Member: m.ID, ClientID: m.ClientID, Epoch: m.Epoch, Partitions: partitions}
}

// Emit emits an event about the whole group.
func (r *Roster[M]) Emit(kind model.EventKind, cause string) {
	r.Ctx.Emit(model.Event{Group: r.ID, Kind: kind, Epoch: r.GroupEpoch, Cause: cause})
}

// MayAssign reports whether a new target is needed and nothing delays it.
func (r *Roster[M]) MayAssign() bool {
	return r.AssignmentEpoch < r.GroupEpoch && !r.Empty() && !r.inAssignmentInterval() &&
		!r.Controls.NeedsMoreMembers(r.ID, len(r.Members)) &&
		!r.Controls.Reach(r.ID, model.StepAssign, func() { r.Controls.Resume(r.ID) })
}

// AfterCommit does nothing.
func (*Roster[M]) AfterCommit(directory.Commit) {}

// State returns the group's part of a State, without the members.
func (r *Roster[M]) State(name, assignor string) model.State {
	return model.State{
		Protocol: r.schema.Protocol, Type: r.schema.Protocol, State: name,
		Epoch: r.GroupEpoch, AssignmentEpoch: r.AssignmentEpoch, Assignor: assignor,
	}
}

// MemberState returns the state of a Stable member, without its subscription and assignment.
func (r *Roster[M]) MemberState(member M) model.MemberState {
	m := member.common()
	return model.MemberState{
		ID: m.ID, ClientID: m.ClientID, DescribedClientID: m.ClientID, Host: m.ClientHost, State: "Stable",
		Protocol: r.schema.Protocol, Epoch: m.Epoch, LastHeartbeat: m.lastHeartbeat, SessionDeadline: m.session.At(),
	}
}
