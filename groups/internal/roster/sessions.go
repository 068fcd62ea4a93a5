package roster

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// ValidateIdentity makes the checks that the heartbeats of both protocols begin with.
func ValidateIdentity(group, member string, rack *string) *effects.Error {
	switch {
	case names.Blank(member):
		return effects.Errorf(errcode.InvalidRequest, "MemberId can't be empty.")
	case names.Blank(group):
		return effects.Errorf(errcode.InvalidRequest, "GroupId can't be empty.")
	case rack != nil && names.Blank(*rack):
		return effects.Errorf(errcode.InvalidRequest, "RackId can't be empty.")
	case max(len(group), len(member)) > membership.MaxNameBytes:
		return effects.Errorf(errcode.InvalidRequest, "Group and member IDs are limited to %d bytes.", membership.MaxNameBytes)
	}
	return nil
}

// Admit checks the member ID and epoch of a heartbeat. A member that has missed a response may use its
// previous epoch if mayLag allows it.
func (r *Roster[M]) Admit(id string, epoch int32, mayLag func(M) bool) *effects.Error {
	member, known := r.Members[id]
	switch limit := r.config().MaxSize; {
	case !known && epoch != membership.JoinEpoch:
		return membership.UnknownMember(id, r.ID)
	case !known && len(r.Members) >= limit:
		return membership.GroupFull(r.schema.Protocol, limit)
	case !known:
		return nil
	}
	m := member.common()
	switch {
	case r.Controls.TakeFence(r.ID, id):
		r.Controls.KeepFenced(r.ID, id)
		return effects.Errorf(errcode.FencedMemberEpoch, "Member %s with epoch %d was fenced by the test.", id, m.Epoch)
	case epoch == membership.JoinEpoch && r.Controls.MayRejoin(r.ID, id), epoch == m.Epoch, epoch == m.PreviousEpoch && mayLag(member):
		r.Controls.EndFence(r.ID, id)
		return nil
	}
	return membership.FencedEpoch(r.schema.Protocol, epoch, m.Epoch)
}

// RenewSession restarts a member's session timeout.
func (r *Roster[M]) RenewSession(member M) {
	m := member.common()
	m.lastHeartbeat = r.Ctx.Now
	timeout, _ := r.Duration("session.timeout.ms", r.config().SessionTimeout)
	r.RemoveAfter(m.ID, &m.session, effects.SessionTimer, timeout, "session timeout of %s passed without a heartbeat")
}

// RemoveAfter starts a timer that removes a member. cause is a format for the duration.
func (r *Roster[M]) RemoveAfter(id string, t *effects.Timer, kind effects.TimerKind, d time.Duration, cause string) {
	t.Kind, t.Group, t.Member = kind, r.ID, id
	t.Fire = func() {
		if r.Remove(id, model.EventExpired, fmt.Sprintf(cause, d)) != nil {
			r.Ctx.Start(t, membership.RemovalRetry)
		}
	}
	r.Ctx.Start(t, d)
}

// Remove removes a member and increments the group epoch.
func (r *Roster[M]) Remove(id string, kind model.EventKind, cause string) *effects.Error {
	if !r.HasMember(id) {
		return membership.UnknownMember(id, r.ID)
	}
	e := r.Event(r.Members[id], kind, nil)
	e.Cause = cause
	s := r.schema
	batch := []model.Record{r.Record(s.Current, id, nil), r.Record(s.TargetMember, id, nil), r.Record(s.Member, id, nil), r.protocol.NextEpoch()}
	if len(r.Members) == 1 && r.Ctx.Config.Kafka44 { // the timestamp 0 lets the next member skip the assignment interval
		batch = append(batch, r.Record(s.Target, "", records.ConsumerTarget{Epoch: r.GroupEpoch + 1}.Encode()))
	}
	if err := r.Ctx.TryWrite(batch...); err != nil {
		return err
	}
	r.Ctx.Emit(e)
	r.Emit(model.EventEpoch, "a member is gone")
	if r.Empty() {
		r.Emit(model.EventEmpty, "the last member is gone")
	}
	return nil
}

// Loaded starts the sessions.
func (r *Roster[M]) Loaded() {
	for _, m := range r.Ordered() {
		r.RenewSession(m)
	}
}

// Unload does nothing, because no request waits.
func (*Roster[M]) Unload() {}
