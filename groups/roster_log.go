package groups

import (
	"hash/fnv"
	"math"

	"github.com/fakekafka/fakekafka/internal/records"
)

// maxKeyString is the length of the longest string that a record key can hold.
const maxKeyString = math.MaxInt16

// rosterSchema names a protocol and its record types.
type rosterSchema struct {
	protocol                      string
	group, target, topics         int16 // keyed by group
	member, targetMember, current int16 // keyed by group and member
}

var (
	shareSchema = &rosterSchema{
		"share", records.TypeShareGroup, records.TypeShareTarget, records.TypeShareTopics,
		records.TypeShareMember, records.TypeShareTargetMember, records.TypeShareCurrentMember,
	}
	streamsSchema = &rosterSchema{
		"streams", records.TypeStreamsGroup, records.TypeStreamsTarget, records.TypeStreamsTopology,
		records.TypeStreamsMember, records.TypeStreamsTargetMember, records.TypeStreamsCurrentMember,
	}
)

func (c *rosterSchema) ofMember(typ int16) bool {
	return typ == c.member || typ == c.targetMember || typ == c.current
}

func (c *rosterSchema) has(typ int16) bool {
	return typ == c.group || typ == c.target || typ == c.topics || c.ofMember(typ)
}

// store writes records as one batch, or returns why the log does not accept them.
func (s *Shard) store(batch ...Record) *apiError {
	err := s.unwritable(batch)
	if err == nil {
		s.write(batch...)
	}
	return err
}

func (r *roster[M]) record(typ int16, member string, value []byte) Record {
	return Record{Key: records.MemberKey(typ, r.id, member), Value: value}
}

// storeTarget writes the changed targets of members, and completes the assignment.
func (r *roster[M]) storeTarget(s *Shard, changed []Record, assignor string) *apiError {
	epoch := records.ConsumerTarget{Epoch: r.groupEpoch, Timestamp: s.now.UnixMilli()}
	err := s.store(append(changed, r.record(r.schema.target, "", epoch.Encode()))...)
	if err == nil {
		r.emit(s, EventTarget, "assignor "+assignor)
	}
	return err
}

func (r *roster[M]) memberTombstones(id string) []Record {
	return []Record{r.record(r.schema.current, id, nil), r.record(r.schema.targetMember, id, nil), r.record(r.schema.member, id, nil)}
}

// tombstones deletes the group, which must be empty.
func (r *roster[M]) tombstones(*Shard, *group) []Record {
	return []Record{r.record(r.schema.target, "", nil), r.record(r.schema.topics, "", nil), r.record(r.schema.group, "", nil)}
}

// rosterGroup is a share group or a streams group.
type rosterGroup interface {
	groupType
	applyRecord(s *Shard, typ int16, member string, value []byte)
}

// applyRosterRecord applies a record of a group of type G. After compaction records come in any
// order, so each one can create its group and member.
func applyRosterRecord[G rosterGroup](s *Shard, schema *rosterSchema, typ int16, r Record, create func(id string) G) {
	id, member, err := records.DecodeMemberKey(r.Key)
	if err != nil {
		return
	}
	typed, exists := s.groups[id].typed().(G)
	if !exists {
		if r.Value == nil {
			return
		}
		g := s.groupOfOffsets(id)
		s.discardClassic(g)
		typed = create(id)
		g.consumer, g.other = nil, typed
	}
	typed.applyRecord(s, typ, member, r.Value)
	if typ == schema.group && r.Value == nil {
		s.groups[id].other = nil
		s.dropIfBare(s.groups[id])
	}
}

func (r *roster[M]) applyRecord(s *Shard, typ int16, id string, value []byte) {
	m, known := r.members[id]
	switch {
	case typ == r.schema.target:
		if v, err := records.DecodeConsumerTarget(value); err == nil {
			r.assignmentEpoch, r.assignedAt = v.Epoch, v.Timestamp
		}
		return
	case known || !r.schema.ofMember(typ):
	case value == nil:
		return
	default:
		m = r.kind.newMember()
		r.arrivals++
		r.members[id], m.base().id, m.base().arrival = m, id, r.arrivals
	}
	if typ == r.schema.member && value == nil {
		s.stopTimer(&m.base().session)
		s.stopTimer(&m.base().revocation)
		delete(r.members, id)
	}
	_ = r.kind.applyValue(s, typ, m, value) // a record that cannot be read is skipped
}

// decodeOrZero decodes a value. For a tombstone it returns the zero value.
func decodeOrZero[V any](value []byte, decode func([]byte) (V, error), use func(V)) (err error) {
	var v V
	if value != nil {
		v, err = decode(value)
	}
	if err == nil {
		use(v)
	}
	return err
}

// hashOfTopics returns a number that changes when one of the topics appears, disappears or grows.
func (s *Shard) hashOfTopics(names []string) int64 {
	h := fnv.New64a()
	for _, name := range names {
		if t, ok := s.meta.Topic(name); ok {
			hashTopic(h, t)
		}
	}
	return int64(h.Sum64())
}
