package promise

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// This file compares topics as tables, in which each record replaces the earlier ones of its key.

// NewTable is NewReference for a topic of which only the last value of each key matters. Tombstones
// and earlier values need no identity.
func NewTable(records []fakekafka.Record, identify Identity) (*Reference, error) {
	if key, split := SplitKey(records); split {
		return nil, fmt.Errorf("the records of key %s are in several partitions, so none of them is the last", key)
	}
	if i := slices.IndexFunc(records, func(r fakekafka.Record) bool { return r.Key == nil }); i >= 0 {
		return nil, fmt.Errorf("the record %s has no key", name(records[i].String()))
	}
	if len(records) == 0 {
		return nil, errNoRecord
	}
	if values := lastValues(records); len(values) > 0 {
		if _, err := NewReference(values, identify); err != nil {
			return nil, err
		}
	}
	return NewReference(records, func(r fakekafka.Record) (string, error) {
		if id, err := identify(r); err == nil && r.Value != nil {
			return id, nil
		}
		return byContent(r)
	})
}

var errNoRecord = errors.New("it has no committed record")

func byKeys(records []fakekafka.Record) map[string][]fakekafka.Record {
	rows := map[string][]fakekafka.Record{}
	for _, r := range records {
		rows[quote(r.Key)] = append(rows[quote(r.Key)], r)
	}
	return rows
}

// lastValues returns the last record of each key, unless that is a tombstone.
func lastValues(records []fakekafka.Record) (values []fakekafka.Record) {
	rows := byKeys(records)
	for _, key := range slices.Sorted(maps.Keys(rows)) {
		if last := rows[key][len(rows[key])-1]; last.Value != nil {
			values = append(values, last)
		}
	}
	return values
}

// LastDiffers lists the keys whose last record differs from that of the reference, or returns "".
func (ref *Reference) LastDiffers(records []fakekafka.Record) string {
	return ref.lastDiffers(records, nil)
}

// lastDiffers skips a difference that ignore accepts. That function may be nil.
func (ref *Reference) lastDiffers(records []fakekafka.Record, ignore func(key string, want, got []fakekafka.Record) bool) string {
	want, got := byKeys(ref.records), byKeys(records)
	all := maps.Clone(want)
	maps.Copy(all, got)
	var lines []string
	for _, key := range slices.Sorted(maps.Keys(all)) {
		if !ref.sameLast(want[key], got[key]) && (ignore == nil || !ignore(key, want[key], got[key])) {
			lines = append(lines, fmt.Sprintf("key %s: %s instead of %s", name(key), lastText(got[key]), lastText(want[key])))
		}
	}
	return list(lines)
}

// sameLast compares the records of one key. A cache can merge a value and its tombstone into nothing,
// so those equal an absent key. A tombstone that comes first deletes an older value, and does not.
func (ref *Reference) sameLast(a, b []fakekafka.Record) bool {
	if len(a) > 0 && len(b) > 0 {
		x, y := a[len(a)-1], b[len(b)-1]
		return (x.Value == nil) == (y.Value == nil) && ref.idOf(x) == ref.idOf(y)
	}
	row := slices.Concat(a, b)
	return len(row) == 0 || row[0].Value != nil && row[len(row)-1].Value == nil
}

func lastText(row []fakekafka.Record) string {
	switch {
	case len(row) == 0:
		return "no record"
	case row[len(row)-1].Value == nil:
		return "a tombstone"
	}
	return name(ValueText(row[len(row)-1].Value))
}

// LastVariation is like Variation, for the last value of each key.
func (ref *Reference) LastVariation(second []fakekafka.Record) (text string, stable []string) {
	differences := ref.LastDiffers(second)
	if differences == "" {
		return "", nil
	}
	text = "the last values differ:" + differences
	a, b := lastValues(ref.records), lastValues(second)
	if last, err := NewReference(a, ref.identify); err == nil && len(a) == len(b) {
		_, stable = last.Variation(b)
	}
	return text, slices.DeleteFunc(stable, func(id string) bool { return id == "key" })
}

// OnlyEarlierValuesDiffer reports whether each key ends as in the reference, although its records
// are not the same. Duplicates do not count as a difference.
func (ref *Reference) OnlyEarlierValuesDiffer(records []fakekafka.Record) bool {
	table, err := NewTable(ref.records, ref.identify)
	if _, split := SplitKey(records); err != nil || split || table.LastDiffers(records) != "" {
		return false
	}
	_, got := ref.count(records)
	return len(got) != len(ref.counts) || ref.HasNew(records)
}

// HasNew reports whether one of the records is not in the reference.
func (ref *Reference) HasNew(records []fakekafka.Record) bool {
	ids, _ := ref.count(records)
	return slices.ContainsFunc(ids, func(id string) bool { return ref.counts[id] == 0 })
}
