package decode

import "fmt"

// Partition identifies a partition by the name of its topic.
type Partition struct {
	Topic string
	Index int32
}

// String returns Kafka's notation, such as "orders-0".
func (p Partition) String() string { return fmt.Sprintf("%s-%d", p.Topic, p.Index) }

// Ref is a partition as a message refers to it. TopicID is zero in the versions that send names.
// Topic is empty in the share group APIs, and if the broker does not know the ID.
type Ref struct {
	Partition
	TopicID [16]byte
}

// ByName returns the reference that a message with topic names sends.
func ByName(topic string, index int32) Ref { return newRef(topic, [16]byte{}, index) }

// ByID returns the reference that a message with topic IDs sends.
func ByID(id [16]byte, index int32) Ref { return newRef("", id, index) }

// AsSent removes the name that the broker adds to a topic ID for its hooks. The result equals that
// of ByName or ByID, and does not change when the topic is deleted.
func (r Ref) AsSent() Ref {
	if r.TopicID != [16]byte{} {
		return ByID(r.TopicID, r.Index)
	}
	return r
}

func newRef(topic string, id [16]byte, index int32) Ref { return Ref{Partition{topic, index}, id} }

// Position is an offset that a client fetches from or commits.
type Position struct {
	Ref
	Offset int64
}

// Result is a partition of a response, with its error code.
type Result struct {
	Ref
	Code int16
}
