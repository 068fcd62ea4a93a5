package transactions

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// State is the state of a transactional ID.
type State int8

// The states, numbered as in __transaction_state.
const (
	Empty          State = 0
	Ongoing        State = 1
	PrepareCommit  State = 2
	PrepareAbort   State = 3
	CompleteCommit State = 4
	CompleteAbort  State = 5
)

// stateNames lists Kafka's state names by number. No entry ever has one of the last two states.
var stateNames = [...]string{"Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort", "Dead", "PrepareEpochFence"}

// String returns Kafka's name for the state.
func (s State) String() string { return stateNames[s] }

// KnownState reports whether a name is a valid state.
func KnownState(name string) bool { return slices.Contains(stateNames[:], name) }

// TopicPartition is one partition of one topic.
type TopicPartition struct {
	Topic     string
	Partition int32
}

func comparePartitions(a, b TopicPartition) int {
	return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
}

// A producer gets at most the epoch maxEpoch-1. maxEpoch is reserved for the markers that end that
// producer's last transaction and fence it.
const (
	noProducerID    int64 = -1
	noProducerEpoch int16 = -1
	maxEpoch        int16 = 1<<15 - 1
)

// entry is the coordinator's state for one transactional ID. The fields up to clientTV are stored
// in the log. The others are lost when the coordinator moves.
type entry struct {
	id         string
	producer   int64
	previous   int64 // the producer ID before the last change
	next       int64 // the producer ID to use once the transaction completes, or -1
	epoch      int16 // -1 until InitProducerID has assigned an epoch
	timeoutMs  int32
	state      State
	partitions []TopicPartition // sorted
	started    int64            // Unix milliseconds, or -1 if no transaction has started
	updated    int64            // Unix milliseconds
	clientTV   int16            // the transaction version of the client's requests

	lastEpoch      int16 // the epoch before a bump whose response the client may have missed, or -1
	ending         bool  // markers are outstanding, so the Complete state is pending
	markers        []TopicPartition
	markerRejected bool // the entry stays pending until the coordinator moves
}

// exhausted reports whether the producer ID has no further epoch for a producer.
func (e *entry) exhausted() bool { return e.epoch >= maxEpoch-1 }

func (e *entry) has(p TopicPartition) bool {
	_, ok := slices.BinarySearchFunc(e.partitions, p, comparePartitions)
	return ok
}

// with returns the sorted union of the entry's partitions and more.
func (e *entry) with(more []TopicPartition) []TopicPartition {
	all := append(slices.Clone(e.partitions), more...)
	sorted.Func(all, comparePartitions)
	return slices.Compact(all)
}
