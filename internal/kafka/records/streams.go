package records

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Types of the records of streams groups (KIP-1071).
const (
	TypeStreamsGroup         int16 = 17 // key: group
	TypeStreamsMember        int16 = 19 // key: group, member
	TypeStreamsTarget        int16 = 20 // key: group; value: ConsumerTarget
	TypeStreamsTargetMember  int16 = 21 // key: group, member
	TypeStreamsCurrentMember int16 = 22 // key: group, member
	TypeStreamsTopology      int16 = 23 // key: group
)

const standbysConfig = "num.standby.replicas"

// StreamsGroup is the value of TypeStreamsGroup.
type StreamsGroup struct {
	Epoch             int32
	MetadataHash      int64
	ValidatedTopology int32 // the topology's epoch, or -1 while its topics are not ready
	Standbys          int
}

// Encode returns the value's bytes.
func (v StreamsGroup) Encode() []byte {
	w, configs := flexibleValue(64), writer{flexible: true}
	configs.pairs([]KeyValue{{standbysConfig, strconv.Itoa(v.Standbys)}})
	w.int32(v.Epoch)
	w.int64(v.MetadataHash)
	w.b = append(w.b, 2, 0, 4) // two tagged fields; tag 0 has four bytes
	w.int32(v.ValidatedTopology)
	w.uvarint(1)
	w.uvarint(len(configs.b))
	return append(w.b, configs.b...)
}

// DecodeStreamsGroup reads a value of TypeStreamsGroup.
func DecodeStreamsGroup(b []byte) (StreamsGroup, error) {
	r, _ := value(b, "a streams group", 0, 0)
	v := StreamsGroup{Epoch: r.int32(), MetadataHash: r.int64(), ValidatedTopology: -1}
	r.tags(func(tag int64, f *reader) {
		switch tag {
		case 0:
			v.ValidatedTopology = f.int32()
		case 1:
			for _, c := range f.pairs() {
				if c.Key == standbysConfig && f.err == nil {
					v.Standbys, f.err = strconv.Atoi(c.Value)
				}
			}
		}
	})
	return v, r.err
}

// KeyValue is a client tag or a config.
type KeyValue struct{ Key, Value string }

func (w *writer) pairs(list []KeyValue) {
	writeList(w, list, func(p KeyValue) {
		w.string(p.Key)
		w.string(p.Value)
	})
}

func (r *reader) pairs() []KeyValue {
	return readList(r, func() KeyValue { return KeyValue{r.string(), r.string()} })
}

// StreamsMember is the value of TypeStreamsMember.
type StreamsMember struct {
	InstanceID, RackID   *string
	ClientID, ClientHost string
	RebalanceTimeoutMs   int32
	TopologyEpoch        int32
	ProcessID            string
	Endpoint             *kmsg.Endpoint
	Tags                 []KeyValue
}

// Encode returns the value's bytes.
func (v StreamsMember) Encode() []byte {
	return encode(func(w *writer) {
		w.nullableString(v.InstanceID)
		w.nullableString(v.RackID)
		w.string(v.ClientID)
		w.string(v.ClientHost)
		w.int32(v.RebalanceTimeoutMs)
		w.int32(v.TopologyEpoch)
		w.string(v.ProcessID)
		if v.Endpoint == nil {
			w.int8(-1)
		} else {
			w.int8(1)
			w.string(v.Endpoint.Host)
			w.int16(int16(v.Endpoint.Port))
			w.noTags()
		}
		w.pairs(v.Tags)
	})
}

// DecodeStreamsMember reads a value of TypeStreamsMember.
func DecodeStreamsMember(b []byte) (StreamsMember, error) {
	return decode(b, "a streams group's member", func(r *reader) (v StreamsMember) {
		v.InstanceID, v.RackID, v.ClientID, v.ClientHost = r.nullableString(), r.nullableString(), r.string(), r.string()
		v.RebalanceTimeoutMs, v.TopologyEpoch, v.ProcessID = r.int32(), r.int32(), r.string()
		if r.int8() > 0 {
			v.Endpoint = &kmsg.Endpoint{Host: r.string(), Port: uint16(r.int16())}
			r.tags(nil)
		}
		v.Tags = r.pairs()
		return v
	})
}

// TaskIDs lists tasks of one subtopology. Epochs, if present, has each task's assignment epoch.
type TaskIDs struct {
	Subtopology        string
	Partitions, Epochs []int32
}

// StreamsTasks is the value of TypeStreamsTargetMember. Kafka 4.3.1 assigns no warm-up tasks.
type StreamsTasks struct{ Active, Standby []TaskIDs }

// Encode returns the value's bytes.
func (v StreamsTasks) Encode() []byte { return encode(func(w *writer) { w.tasks(v) }) }

// DecodeStreamsTasks reads a value of TypeStreamsTargetMember.
func DecodeStreamsTasks(b []byte) (StreamsTasks, error) {
	return decode(b, "a streams member's target", (*reader).tasks)
}

func (w *writer) tasks(v StreamsTasks) {
	for _, list := range [][]TaskIDs{v.Active, v.Standby, nil} {
		w.count(len(list))
		for _, t := range list {
			w.string(t.Subtopology)
			w.int32s(t.Partitions)
			if t.Epochs == nil {
				w.noTags()
			} else {
				w.tag(0, func(f *writer) { f.int32s(t.Epochs) })
			}
		}
	}
}

func (r *reader) tasks() StreamsTasks {
	var lists [3][]TaskIDs
	for i := range lists {
		for range r.count(3) {
			t := TaskIDs{Subtopology: r.string(), Partitions: r.int32s()}
			r.tags(func(tag int64, f *reader) {
				if tag == 0 {
					t.Epochs = f.int32s()
				}
			})
			lists[i] = append(lists[i], t)
		}
	}
	return StreamsTasks{lists[0], lists[1]}
}

// StreamsCurrentMember is the value of TypeStreamsCurrentMember.
type StreamsCurrentMember struct {
	Epoch, Previous    int32
	State              int8 // 1 stable, 2 unrevoked, 3 unreleased
	Assigned, Revoking StreamsTasks
}

// Encode returns the value's bytes.
func (v StreamsCurrentMember) Encode() []byte {
	return encode(func(w *writer) {
		w.int32(v.Epoch)
		w.int32(v.Previous)
		w.int8(v.State)
		w.tasks(v.Assigned)
		w.tasks(v.Revoking)
	})
}

// DecodeStreamsCurrentMember reads a value of TypeStreamsCurrentMember.
func DecodeStreamsCurrentMember(b []byte) (StreamsCurrentMember, error) {
	return decode(b, "a streams member's assignment", func(r *reader) StreamsCurrentMember {
		return StreamsCurrentMember{r.int32(), r.int32(), r.int8(), r.tasks(), r.tasks()}
	})
}
