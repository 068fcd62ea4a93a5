package groups

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"
)

// roster is the membership that share groups and streams groups have in common: epochs, sessions
// and removal. It implements the parts of groupType that are the same for both.
type roster[M rosterMember] struct {
	id     string
	schema *rosterSchema
	kind   rosterKind[M]

	groupEpoch, assignmentEpoch int32
	assignedAt                  int64 // Unix milliseconds; 0 before the first assignment
	members                     map[string]M
	arrivals                    int
}

// rosterKind is what a roster needs from the group type that embeds it.
type rosterKind[M any] interface {
	newMember() M
	// nextEpoch returns the record that increments the group epoch and changes nothing else.
	nextEpoch() Record
	// applyValue applies a record of any type but the target's epoch. A nil value is a tombstone.
	applyValue(s *Shard, typ int16, m M, value []byte) error
	// assign computes the target assignment if one is due.
	assign(s *Shard) *apiError
}

type rosterMember interface{ base() *memberBase }

// memberBase is the part of a member that a roster manages.
type memberBase struct {
	id, clientID, clientHost string
	epoch, previous          int32
	arrival                  int
	session, revocation      timer
	lastBeat                 time.Time
	fenced                   bool // by the test; the next heartbeat fails
}

func (m *memberBase) base() *memberBase { return m }

func newRoster[M rosterMember](id string, schema *rosterSchema, kind rosterKind[M]) roster[M] {
	return roster[M]{id: id, schema: schema, kind: kind, groupEpoch: 1, assignmentEpoch: 1, members: map[string]M{}}
}

func (r *roster[M]) epoch() int32 { return r.groupEpoch }
func (r *roster[M]) empty() bool  { return len(r.members) == 0 }

func (r *roster[M]) hasMember(id string) bool {
	_, ok := r.members[id]
	return ok
}

// ordered returns the members by client ID and arrival. Unlike member IDs, these are not random.
func (r *roster[M]) ordered() []M {
	return slices.SortedFunc(maps.Values(r.members), func(x, y M) int {
		a, b := x.base(), y.base()
		return cmp.Or(cmp.Compare(a.clientID, b.clientID), cmp.Compare(a.arrival, b.arrival))
	})
}

func (r *roster[M]) event(m *memberBase, kind EventKind, partitions map[string][]int32) Event {
	return Event{Group: r.id, Kind: kind, Member: m.id, ClientID: m.clientID, Epoch: m.epoch, Partitions: partitions}
}

func (r *roster[M]) emit(s *Shard, kind EventKind, cause string) {
	s.emit(Event{Group: r.id, Kind: kind, Epoch: r.groupEpoch, Cause: cause})
}

// admit checks the member ID and epoch of a heartbeat. A member that missed a response may use its
// previous epoch if mayLag allows it.
func (r *roster[M]) admit(s *Shard, id string, epoch int32, mayLag func(M) bool) *apiError {
	member, known := r.members[id]
	switch limit := r.config(s).MaxSize; {
	case !known && epoch != epochJoin:
		return unknownMember(id, r.id)
	case !known && len(r.members) >= limit:
		return reject(errGroupMaxSizeReached, "The %s group has reached its maximum capacity of %d members.", r.schema.protocol, limit)
	case !known:
		return nil
	}
	m, relation := member.base(), "smaller"
	switch {
	case m.fenced:
		m.fenced = false
		return reject(errFencedMemberEpoch, "Member %s with epoch %d was fenced by the test.", id, m.epoch)
	case epoch == epochJoin, epoch == m.epoch, epoch == m.previous && mayLag(member):
		return nil
	case epoch > m.epoch:
		relation = "greater"
	}
	return reject(errFencedMemberEpoch, "The %s group member has a %s member epoch (%d) than the one known by the group coordinator (%d). "+
		"The member must abandon all its partitions and rejoin.", r.schema.protocol, relation, epoch, m.epoch)
}

func (r *roster[M]) renewSession(s *Shard, m *memberBase) {
	m.lastBeat = s.now
	r.removeAfter(s, m, &m.session, timerSession, r.sessionTimeout(s), "session timeout of %s passed without a heartbeat")
}

// removeAfter starts a timer that removes the member. cause is a format for the duration.
func (r *roster[M]) removeAfter(s *Shard, m *memberBase, t *timer, kind timerKind, d time.Duration, cause string) {
	t.kind, t.group, t.member = kind, r.id, m.id
	t.fire = func() {
		if r.remove(s, m.id, EventExpired, fmt.Sprintf(cause, d)) != nil {
			s.startTimer(t, retryAfter)
		}
	}
	s.startTimer(t, d)
}

func (r *roster[M]) remove(s *Shard, id string, kind EventKind, cause string) *apiError {
	if !r.hasMember(id) {
		return unknownMember(id, r.id)
	}
	e := r.event(r.members[id].base(), kind, nil).because("%s", cause)
	if err := s.store(append(r.memberTombstones(id), r.kind.nextEpoch())...); err != nil {
		return err
	}
	s.emit(e)
	r.emit(s, EventEpoch, "a member is gone")
	if r.empty() {
		r.emit(s, EventEmpty, "the last member is gone")
	}
	return nil
}

// mayAssign reports whether a new target is needed and nothing delays it.
func (r *roster[M]) mayAssign(s *Shard) bool {
	return r.assignmentEpoch < r.groupEpoch && !r.empty() && !r.inAssignmentInterval(s) &&
		!s.shortOfMembers(r.id, len(r.members)) && !s.stopAt(r.id, StepAssign, func() { s.expectationOver(r.id) })
}

func (r *roster[M]) expectationOver(s *Shard, _ *group) {
	_ = r.kind.assign(s) // the next heartbeat tries again and reports the error
}

func (r *roster[M]) loaded(s *Shard, _ *group) {
	for _, m := range r.ordered() {
		r.renewSession(s, m.base())
	}
}

// unload has nothing to do, because no request waits in these groups.
func (*roster[M]) unload(*Shard, *group) {}

func (r *roster[M]) evict(s *Shard, g *group, id, cause string) error {
	if !r.hasMember(id) {
		return noSuchMember(r.id, id, sortedNames(r.members))
	}
	return notSteered(g, r.remove(s, id, EventEvicted, cause))
}

func (r *roster[M]) fence(_ *Shard, _ *group, id string) error {
	if !r.hasMember(id) {
		return noSuchMember(r.id, id, sortedNames(r.members))
	}
	r.members[id].base().fenced = true
	return nil
}

func (r *roster[M]) rebalance(s *Shard, g *group, cause string) error {
	if r.empty() {
		return fmt.Errorf("groups: group %q has no members to rebalance", r.id)
	}
	err := s.store(r.kind.nextEpoch())
	if err == nil {
		r.emit(s, EventEpoch, cause)
	}
	return notSteered(g, err)
}

func (r *roster[M]) touch(s *Shard, _ *group, id string) {
	if m, ok := r.members[id]; ok {
		r.renewSession(s, m.base())
	}
}

func (r *roster[M]) state(name, assignor string) State {
	return State{
		Protocol: r.schema.protocol, Type: r.schema.protocol, State: name,
		Epoch: r.groupEpoch, AssignmentEpoch: r.assignmentEpoch, Assignor: assignor,
	}
}

func (r *roster[M]) memberState(m *memberBase) MemberState {
	return MemberState{
		ID: m.id, ClientID: m.clientID, DescribedClientID: m.clientID, Host: m.clientHost, State: "Stable",
		Protocol: r.schema.protocol, Epoch: m.epoch, LastHeartbeat: m.lastBeat, SessionDeadline: m.session.At(),
	}
}

// groupAs returns a group of type G, or the error for a group that is missing or of another type.
func groupAs[G groupType](s *Shard, id, protocol string) (typed G, err *apiError) {
	g := s.written(id)
	if g == nil {
		return typed, reject(errGroupIDNotFound, "Group %s not found.", id)
	}
	typed, ok := g.typed().(G)
	if !ok {
		return typed, reject(errGroupIDNotFound, "Group %s is not a %s group.", id, protocol)
	}
	return typed, nil
}

// validateIdentity makes the checks that the heartbeats of both protocols begin with.
func validateIdentity(group, member string, rack *string) *apiError {
	switch {
	case blank(member):
		return reject(errInvalidRequest, "MemberId can't be empty.")
	case blank(group):
		return reject(errInvalidRequest, "GroupId can't be empty.")
	case rack != nil && blank(*rack):
		return reject(errInvalidRequest, "RackId can't be empty.")
	case max(len(group), len(member)) > maxKeyString:
		return reject(errInvalidRequest, "Group and member IDs are limited to %d bytes.", maxKeyString)
	}
	return nil
}
