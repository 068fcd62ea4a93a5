package records

// Types of the records of __share_group_state. A snapshot replaces the state of a share-partition,
// and an update changes some of its offsets.
const (
	TypeShareSnapshot int16 = 0
	TypeShareUpdate   int16 = 1
)

// ShareStateKey identifies a share-partition.
type ShareStateKey struct {
	Group     string
	TopicID   [16]byte
	Partition int32
}

// Encode returns the key of a snapshot or an update.
func (k ShareStateKey) Encode(typ int16) []byte {
	w := writer{b: make([]byte, 0, 24+len(k.Group))}
	w.int16(typ)
	w.string(k.Group)
	w.uuid(k.TopicID)
	w.int32(k.Partition)
	return w.b
}

// DecodeShareStateKey reads the key of a snapshot or an update.
func DecodeShareStateKey(b []byte) (typ int16, k ShareStateKey, err error) {
	r := key(b, TypeShareSnapshot, TypeShareUpdate)
	k = ShareStateKey{Group: r.string(), TopicID: r.uuid(), Partition: r.int32()}
	typ, _ = KeyType(b)
	return typ, k, r.err
}

// Delivery states of a ShareStateBatch. Acquisitions are not stored.
const (
	DeliveryAvailable    int8 = 0
	DeliveryAcknowledged int8 = 2
	DeliveryArchived     int8 = 4
)

// ShareStateBatch is the state of a range of offsets.
type ShareStateBatch struct {
	First, Last int64
	State       int8
	Count       int16
}

// ShareState is the value of a snapshot or an update. Kafka's snapshot and state epochs fence
// writes between brokers; they are written as 0.
type ShareState struct {
	LeaderEpoch int32
	Start       int64
	Complete    int32 // acknowledged and archived offsets at or after Start
	Timestamp   int64 // in snapshots only
	Batches     []ShareStateBatch
}

// Encode returns the value of a snapshot or an update.
func (v ShareState) Encode(typ int16) []byte {
	w := flexibleValue(56 + 20*len(v.Batches))
	w.int32(0) // SnapshotEpoch
	if typ == TypeShareSnapshot {
		w.int32(0) // StateEpoch
	}
	w.int32(v.LeaderEpoch)
	w.int64(v.Start)
	if typ == TypeShareSnapshot {
		w.int64(v.Timestamp) // CreateTimestamp
		w.int64(v.Timestamp) // WriteTimestamp
	}
	writeList(&w, v.Batches, func(b ShareStateBatch) {
		w.int64(b.First)
		w.int64(b.Last)
		w.int8(b.State)
		w.int16(b.Count)
	})
	w.tag(0, func(f *writer) { f.int32(v.Complete) })
	return w.b
}

// DecodeShareState reads the value of a snapshot or an update.
func DecodeShareState(typ int16, b []byte) (v ShareState, err error) {
	r, _ := value(b, "a share-partition", 0, 0)
	r.int32() // SnapshotEpoch
	if typ == TypeShareSnapshot {
		r.int32() // StateEpoch
	}
	v.LeaderEpoch, v.Start = r.int32(), r.int64()
	if typ == TypeShareSnapshot {
		r.int64()               // CreateTimestamp
		v.Timestamp = r.int64() // WriteTimestamp
	}
	v.Batches = readList(&r, func() ShareStateBatch {
		return ShareStateBatch{First: r.int64(), Last: r.int64(), State: r.int8(), Count: r.int16()}
	})
	r.tags(func(tag int64, f *reader) {
		if tag == 0 {
			v.Complete = f.int32()
		}
	})
	return v, r.err
}
