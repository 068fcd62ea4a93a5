package promise

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
)

const (
	maxListed  = 10  // records in a message
	maxNameLen = 200 // characters of one
)

// Reference is the output of a run without faults.
type Reference struct {
	identify Identity
	records  []fakekafka.Record
	ids      []string // of records
	counts   map[string]int
}

// NewReference returns an error if there is no record, or if one lacks its identity.
func NewReference(records []fakekafka.Record, identify Identity) (*Reference, error) {
	if len(records) == 0 {
		return nil, errNoRecord
	}
	ref := &Reference{identify: identify, records: records, counts: map[string]int{}}
	for _, r := range records {
		id, err := identify(r)
		if err != nil {
			return nil, fmt.Errorf("the record %s cannot be identified: %w", name(r.String()), err)
		}
		ref.ids = append(ref.ids, id)
		ref.counts[id]++
	}
	return ref, nil
}

// idOf names a record that lacks its identity by its content. No reference record has that name.
func (ref *Reference) idOf(r fakekafka.Record) string {
	id, err := ref.identify(r)
	if err != nil {
		return fmt.Sprintf("%s (%v)", r, err)
	}
	return id
}

func (ref *Reference) count(records []fakekafka.Record) (ids []string, counts map[string]int) {
	counts = map[string]int{}
	for _, r := range records {
		id := ref.idOf(r)
		if counts[id]++; counts[id] == 1 {
			ids = append(ids, id)
		}
	}
	return ids, counts
}

// Missing lists the records that occur less often than in the reference, or returns "".
func (ref *Reference) Missing(records []fakekafka.Record) string { return ref.missing(records, nil) }

// missing counts the parked records, which are given by ID, as present.
func (ref *Reference) missing(records []fakekafka.Record, parked map[string]int) string {
	_, got := ref.count(records)
	for id, n := range parked {
		got[id] += n
	}
	ids, _ := ref.count(ref.records)
	var lines []string
	for _, id := range ids {
		if want := ref.counts[id]; got[id] == 0 {
			lines = append(lines, name(id))
		} else if got[id] < want {
			lines = append(lines, fmt.Sprintf("%s (%d of %d)", name(id), got[id], want))
		}
	}
	return list(lines)
}

// Surplus lists the records that occur more often than in the reference, or returns "".
func (ref *Reference) Surplus(records []fakekafka.Record) string { return ref.surplus(records, nil) }

// surplus also counts the parked records, which are given by ID.
func (ref *Reference) surplus(records []fakekafka.Record, parked map[string]int) string {
	ids, got := ref.count(records)
	for _, id := range slices.Sorted(maps.Keys(parked)) {
		if got[id] == 0 {
			ids = append(ids, id)
		}
	}
	var lines []string
	for _, id := range ids {
		switch want := ref.counts[id]; {
		case want == 0:
			lines = append(lines, name(id)+" (not in the run without faults)")
		case got[id]+parked[id] <= want:
		case parked[id] > 0:
			lines = append(lines, fmt.Sprintf("%s (%d written and %d parked, instead of %d in all)", name(id), got[id], parked[id], want))
		default:
			lines = append(lines, fmt.Sprintf("%s (%d times instead of %d)", name(id), got[id], want))
		}
	}
	return list(lines)
}

// CheckOrdered returns an error unless some key of the reference has two different records.
// Otherwise no output could be out of order.
func (ref *Reference) CheckOrdered() error {
	order := Order{}
	for i, r := range ref.records {
		before, ok := order.Add(Stream{Key: string(r.Key)}, i)
		if ok && r.Key != nil && ref.ids[before] != ref.ids[i] {
			return nil
		}
	}
	return errors.New("no key has two different records, so there is no order to check; add input for the same key")
}

// Reordered lists the keys whose records first appear in another order than in the reference, or
// returns "". Records without a key have no order.
func (ref *Reference) Reordered(records []fakekafka.Record) string {
	type keyed struct{ key, id string }
	ranks := map[keyed]int{} // of the records that have yet to appear
	for i, r := range slices.Backward(ref.records) {
		if r.Key != nil {
			ranks[keyed{string(r.Key), ref.ids[i]}] = i
		}
	}
	var lines []string
	order, reported := Order{}, map[string]bool{}
	for _, r := range records {
		k := keyed{string(r.Key), ref.idOf(r)}
		rank, isFirst := ranks[k]
		if r.Key == nil || !isFirst || reported[k.key] {
			continue
		}
		delete(ranks, k)
		// Consumers see no order between partitions, so each partition is checked by itself.
		before, ok := order.Add(Stream{Key: k.key, Partition: r.Partition, Source: ref.records[rank].Partition}, rank)
		if ok && before > rank {
			lines = append(lines, fmt.Sprintf("key %s: %s came before %s", name(quote(r.Key)), name(ref.ids[before]), name(k.id)))
			reported[k.key] = true
		}
	}
	return list(lines)
}

// SplitKey returns a key whose records are in several partitions, where they have no order.
func SplitKey(records []fakekafka.Record) (key string, found bool) {
	partitions := map[string]int32{}
	i := slices.IndexFunc(records, func(r fakekafka.Record) bool {
		p, seen := partitions[string(r.Key)]
		if r.Key != nil {
			partitions[string(r.Key)] = r.Partition
		}
		return r.Key != nil && seen && p != r.Partition
	})
	if i < 0 {
		return "", false
	}
	return name(quote(records[i].Key)), true
}

func name(id string) string {
	if short := fmt.Sprintf("%.*s", maxNameLen, id); len(short) < len(id) {
		return short + "…"
	}
	return id
}

func list(lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	if more := len(lines) - maxListed; more > 0 {
		lines = append(lines[:maxListed:maxListed], fmt.Sprintf("and %d more", more))
	}
	return "\n  - " + strings.Join(lines, "\n  - ")
}
