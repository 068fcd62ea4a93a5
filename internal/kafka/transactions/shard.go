package transactions

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Config holds the broker configs that the coordinator uses.
type Config struct {
	MaxTimeout time.Duration // transaction.max.timeout.ms
	Expiration time.Duration // transactional.id.expiration.ms
}

// DefaultConfig returns Apache Kafka's defaults.
func DefaultConfig() Config {
	return Config{MaxTimeout: 15 * time.Minute, Expiration: 7 * 24 * time.Hour}
}

// Markers asks the driver to write a transaction's commit or abort marker to each partition.
type Markers struct {
	TransactionalID string
	ProducerID      int64
	ProducerEpoch   int16
	Commit          bool
	// TransactionVersion is 2 if the end of the transaction bumped the epoch (KIP-890). It is 0
	// otherwise, and in the results of [Shard.Loaded] and [Shard.Outstanding].
	TransactionVersion int16
	Partitions         []TopicPartition
}

// Event describes a change to a transactional ID, for the cluster's history.
type Event struct {
	TransactionalID string
	ProducerID      int64
	ProducerEpoch   int16
	State           State
	Cause           string
}

// Effects lists what the driver must do after a step, in order: write the records, write the
// markers and publish the events. The shard has already applied the records.
type Effects struct {
	Records []Record
	Markers []Markers
	Events  []Event
}

// Shard holds the transactional IDs that hash to one partition of __transaction_state. It is not
// safe for concurrent use.
type Shard struct {
	cfg     Config
	newID   func() int64 // allocates an unused producer ID
	entries map[string]*entry
	fx      Effects

	readOnly bool
}

// NewShard returns an empty shard. newID allocates unused producer IDs.
func NewShard(cfg Config, newID func() int64) *Shard {
	return &Shard{cfg: cfg, newID: newID, entries: map[string]*entry{}}
}

// SetReadOnly sets whether the log rejects writes, as it does below min.insync.replicas. A
// request that needs a write then gets COORDINATOR_NOT_AVAILABLE and has no effect. The
// coordinator's own writes wait.
func (s *Shard) SetReadOnly(readOnly bool) { s.readOnly = readOnly }

// Replay applies one record of the log. Call it for each record, and then call [Shard.Loaded].
func (s *Shard) Replay(r Record) error {
	id, e, err := decode(r)
	switch {
	case err != nil:
		return err
	case e == nil:
		delete(s.entries, id)
	default:
		s.entries[id] = e
	}
	return nil
}

// Loaded finishes loading the shard. It requests the markers again for each transaction in a
// Prepare state.
func (s *Shard) Loaded() Effects {
	for _, id := range s.IDs() {
		if e := s.entries[id]; e.state == PrepareCommit || e.state == PrepareAbort {
			s.sendMarkers(e, 0)
		}
	}
	return s.end()
}

// Has reports whether a transactional ID exists.
func (s *Shard) Has(id string) bool { return s.entries[id] != nil }

// IDs returns the transactional IDs in ascending order.
func (s *Shard) IDs() []string { return sorted.Keys(s.entries) }

// selectEntries returns the entries that match, ordered by ID. It filters before it sorts, because
// most entries are finished transactions that are waiting to expire.
func (s *Shard) selectEntries(match func(*entry) bool) (selected []*entry) {
	for _, e := range s.entries {
		if match(e) {
			selected = append(selected, e)
		}
	}
	sorted.Func(selected, func(a, b *entry) int { return strings.Compare(a.id, b.id) })
	return selected
}

func (s *Shard) end() Effects {
	fx := s.fx
	s.fx = Effects{}
	return fx
}

// write replaces an entry and adds its record and event to the effects. It returns the new entry,
// which has no outstanding markers.
func (s *Shard) write(now time.Time, next entry, cause string, args ...any) *entry {
	next.updated = now.UnixMilli()
	r := next.record()
	_, applied, err := decode(r)
	if err != nil {
		panic(err) // the record was encoded just above
	}
	applied.lastEpoch = next.lastEpoch
	s.entries[next.id] = applied
	s.fx.Records = append(s.fx.Records, r)
	s.fx.Events = append(s.fx.Events, Event{next.id, next.producer, next.epoch, next.state, fmt.Sprintf(cause, args...)})
	return applied
}

// sendMarkers requests the markers for an entry in a Prepare state.
func (s *Shard) sendMarkers(e *entry, version int16) {
	e.ending = true
	e.markers = slices.Clone(e.partitions)
	s.fx.Markers = append(s.fx.Markers, Markers{
		TransactionalID: e.id, ProducerID: e.producer, ProducerEpoch: e.epoch, Commit: e.state == PrepareCommit,
		TransactionVersion: version, Partitions: slices.Clone(e.partitions),
	})
}

// MarkersWritten records that partitions have their markers or were deleted. The transaction
// completes when none remains, so call it even for a transaction without partitions.
func (s *Shard) MarkersWritten(now time.Time, id string, written ...TopicPartition) Effects {
	e := s.entries[id]
	if e == nil || !e.ending || e.markerRejected {
		return s.end()
	}
	written = sorted.CopyFunc(written, comparePartitions) // for binary search in large transactions
	e.markers = slices.DeleteFunc(e.markers, func(p TopicPartition) bool {
		_, has := slices.BinarySearchFunc(written, p, comparePartitions)
		return has
	})
	if len(e.markers) > 0 || s.readOnly {
		return s.end()
	}
	next := *e
	next.partitions = nil
	next.state = CompleteAbort
	if e.state == PrepareCommit {
		next.state = CompleteCommit
	}
	next.previous = e.producer
	if e.next != noProducerID { // the old producer ID has exhausted its epochs
		next.producer, next.next, next.epoch = e.next, noProducerID, 0
	}
	s.write(now, next, "all markers are written")
	return s.end()
}

// MarkersRefused records that a partition rejected its marker because of a newer producer or
// coordinator epoch. As in Kafka, the transaction stays in its Prepare state until another
// coordinator resends the markers.
func (s *Shard) MarkersRefused(id string) Effects {
	if e := s.entries[id]; e != nil && e.ending && !e.markerRejected {
		e.markerRejected = true
		s.fx.Events = append(s.fx.Events, Event{id, e.producer, e.epoch, e.state, "a marker was refused; the transaction stays as it is until its coordinator moves"})
	}
	return s.end()
}

// Outstanding returns the markers that have not been written yet.
func (s *Shard) Outstanding() []Markers {
	var all []Markers
	for _, e := range s.selectEntries(func(e *entry) bool { return e.ending && !e.markerRejected }) {
		all = append(all, Markers{
			TransactionalID: e.id, ProducerID: e.producer, ProducerEpoch: e.epoch, Commit: e.state == PrepareCommit, Partitions: slices.Clone(e.markers),
		})
	}
	return all
}
