package records

// Types of the records of share groups (KIP-932).
const (
	TypeShareMember        int16 = 10 // key: group, member
	TypeShareGroup         int16 = 11 // key: group
	TypeShareTarget        int16 = 12 // key: group; value: ConsumerTarget
	TypeShareTargetMember  int16 = 13 // key: group, member; value: ConsumerTargetMember
	TypeShareCurrentMember int16 = 14 // key: group, member
	TypeShareTopics        int16 = 15 // key: group
)

// ShareGroup is the value of TypeShareGroup.
type ShareGroup struct {
	Epoch        int32
	MetadataHash int64
}

// Encode returns the value's bytes.
func (v ShareGroup) Encode() []byte {
	return encode(func(w *writer) {
		w.int32(v.Epoch)
		w.int64(v.MetadataHash)
	})
}

// DecodeShareGroup reads a value of TypeShareGroup.
func DecodeShareGroup(b []byte) (ShareGroup, error) {
	return decode(b, "a share group", func(r *reader) ShareGroup { return ShareGroup{r.int32(), r.int64()} })
}

// ShareMember is the value of TypeShareMember.
type ShareMember struct {
	RackID               *string
	ClientID, ClientHost string
	Topics               []string
}

// Encode returns the value's bytes.
func (v ShareMember) Encode() []byte {
	return encode(func(w *writer) {
		w.nullableString(v.RackID)
		w.string(v.ClientID)
		w.string(v.ClientHost)
		w.strings(v.Topics)
	})
}

// DecodeShareMember reads a value of TypeShareMember.
func DecodeShareMember(b []byte) (ShareMember, error) {
	return decode(b, "a share group's member", func(r *reader) ShareMember {
		return ShareMember{r.nullableString(), r.string(), r.string(), r.strings()}
	})
}

// ShareCurrentMember is the value of TypeShareCurrentMember.
type ShareCurrentMember struct {
	Epoch, Previous int32
	State           int8 // always 0, stable
	Assigned        []TopicPartitions
}

// Encode returns the value's bytes.
func (v ShareCurrentMember) Encode() []byte {
	return encode(func(w *writer) {
		w.int32(v.Epoch)
		w.int32(v.Previous)
		w.int8(v.State)
		w.topics(v.Assigned, false)
	})
}

// DecodeShareCurrentMember reads a value of TypeShareCurrentMember.
func DecodeShareCurrentMember(b []byte) (ShareCurrentMember, error) {
	return decode(b, "a share member's assignment", func(r *reader) ShareCurrentMember {
		return ShareCurrentMember{r.int32(), r.int32(), r.int8(), r.topics()}
	})
}

// ShareTopic lists the initialized partitions of a topic.
type ShareTopic struct {
	ID         [16]byte
	Name       string
	Partitions []int32
}

// ShareTopics is the value of TypeShareTopics. Initialization and deletion take one step here, so
// Kafka's lists of topics in transition are always empty.
type ShareTopics []ShareTopic

// Encode returns the value's bytes.
func (v ShareTopics) Encode() []byte {
	return encode(func(w *writer) {
		w.count(0)
		writeList(w, v, func(t ShareTopic) {
			w.uuid(t.ID)
			w.string(t.Name)
			w.int32s(t.Partitions)
		})
		w.count(0)
	})
}

// DecodeShareTopics reads a value of TypeShareTopics.
func DecodeShareTopics(b []byte) (ShareTopics, error) {
	return decode(b, "a share group's topics", func(r *reader) ShareTopics {
		topic := func() ShareTopic { return ShareTopic{r.uuid(), r.string(), r.int32s()} }
		readList(r, topic)
		initialized := readList(r, topic)
		readList(r, func() ShareTopic { return ShareTopic{ID: r.uuid(), Name: r.string()} })
		return initialized
	})
}
