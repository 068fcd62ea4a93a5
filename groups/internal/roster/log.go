package roster

import (
	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// Schema names a protocol, its configs and its record types.
type Schema struct {
	Protocol                      string
	Config                        func(*model.Config) *model.ProtocolConfig
	Group, Target, Topics         int16 // keyed by group
	Member, TargetMember, Current int16 // keyed by group and member
}

func (s *Schema) isMemberType(typ int16) bool {
	return typ == s.Member || typ == s.TargetMember || typ == s.Current
}

// Has reports whether a record type belongs to the protocol.
func (s *Schema) Has(typ int16) bool {
	return typ == s.Group || typ == s.Target || typ == s.Topics || s.isMemberType(typ)
}

// Record returns a record of the group. member is "" for a type that is keyed by group.
func (r *Roster[M]) Record(typ int16, member string, value []byte) model.Record {
	return model.Record{Key: records.MemberKey(typ, r.ID, member), Value: value}
}

// StoreTarget writes the members' changed targets, and completes the assignment.
func (r *Roster[M]) StoreTarget(changed []model.Record, assignor string) *effects.Error {
	epoch := records.ConsumerTarget{Epoch: r.GroupEpoch, Timestamp: r.Ctx.Now.UnixMilli()}
	err := r.Ctx.TryWrite(append(changed, r.Record(r.schema.Target, "", epoch.Encode()))...)
	if err == nil {
		r.Emit(model.EventTarget, "assignor "+assignor)
	}
	return err
}

// Tombstones returns the records that delete the group, which must be empty.
func (r *Roster[M]) Tombstones() []model.Record {
	s := r.schema
	return []model.Record{r.Record(s.Target, "", nil), r.Record(s.Topics, "", nil), r.Record(s.Group, "", nil)}
}

// Group is a group that embeds a Roster.
type Group interface {
	directory.Group
	ApplyRecord(typ int16, member string, value []byte)
}

// Apply applies a record of a group of type G. After compaction, records come in any order, so each
// one can create its group and member. A record that cannot be read is skipped.
func Apply[G Group](env *Env, schema *Schema, typ int16, r model.Record, create func(id string) G) {
	id, member, err := records.DecodeMemberKey(r.Key)
	if err != nil {
		return
	}
	g, exists := env.Groups.Group(id).(G)
	if !exists {
		if r.Value == nil {
			return
		}
		env.Groups.RemovePendingDeletes() // one of them may have this ID
		g = create(id)
		env.Groups.Set(id, g)
	}
	g.ApplyRecord(typ, member, r.Value)
	if typ == schema.Group && r.Value == nil {
		env.Groups.Remove(id)
	}
}

// ApplyRecord applies one of the group's records. id is the member ID in its key, if it has one.
func (r *Roster[M]) ApplyRecord(typ int16, id string, value []byte) {
	m, known := r.Members[id]
	switch {
	case typ == r.schema.Target:
		if v, err := records.DecodeConsumerTarget(value); err == nil {
			r.AssignmentEpoch, r.assignedAt = v.Epoch, v.Timestamp
		}
		return
	case known || !r.schema.isMemberType(typ):
	case value == nil:
		return
	default:
		m = r.protocol.NewMember()
		r.arrivals++
		r.Members[id], m.common().ID, m.common().arrival = m, id, r.arrivals
	}
	if typ == r.schema.Member && value == nil {
		r.Ctx.Stop(&m.common().session)
		r.Ctx.Stop(&m.common().Revocation)
		delete(r.Members, id)
	}
	_ = r.protocol.ApplyValue(typ, m, value)
}

// DecodeOrZero decodes a value and passes it to use. For a tombstone, it passes the zero value.
func DecodeOrZero[V any](value []byte, decode func([]byte) (V, error), use func(V)) (err error) {
	var v V
	if value != nil {
		v, err = decode(value)
	}
	if err == nil {
		use(v)
	}
	return err
}
