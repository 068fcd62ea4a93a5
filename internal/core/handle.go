// Package core holds the options and the state behind the handles of package fakekafka. Our other
// packages use it for what has no public API: [Of] returns the state of a handle, and [Option] makes
// an option. The types that the public API mentions are opaque, so they add nothing to it.
package core

import "github.com/fakekafka/fakekafka/internal/core/schemas"

// Handle is embedded in *fakekafka.Cluster and *fakekafka.TopicHandle.
type Handle struct {
	cluster *Cluster
	encoder schemas.Encoder // of a topic's handle
	receipt *Receipt        // likewise; may be nil
}

// Receipt is the place of a loaded record. Of several, it is the first one in the last partition.
type Receipt struct {
	Partition int32 `json:"partition"`
	Offset    int64 `json:"offset"`
}

func (h *Handle) coreHandle() *Handle { return h }

type holder interface{ coreHandle() *Handle }

// NewHandle returns a handle of a cluster or a scope.
func NewHandle(c *Cluster) Handle { return Handle{cluster: c} }

// Of returns the cluster or scope behind a handle.
func Of(h holder) *Cluster { return h.coreHandle().cluster }

// EncoderOf returns the encoder through which a topic's handle writes and reads.
func EncoderOf(topic holder) schemas.Encoder { return topic.coreHandle().encoder }

// WithEncoder returns a copy of a topic's handle that writes and reads through an encoder.
func WithEncoder[T any, P interface {
	*T
	holder
}](topic P, e schemas.Encoder) P {
	clone := P(new(*topic))
	clone.coreHandle().encoder = e
	return clone
}

// KeepReceipt makes a topic's handle note where it loads records. The handle must not be shared.
func KeepReceipt(topic holder) *Receipt {
	topic.coreHandle().receipt = new(Receipt)
	return topic.coreHandle().receipt
}

// NoteAppend updates the receipt of a topic's handle, if it has one.
func NoteAppend(topic holder, partition int32, offset int64) {
	if r := topic.coreHandle().receipt; r != nil {
		*r = Receipt{partition, offset}
	}
}
