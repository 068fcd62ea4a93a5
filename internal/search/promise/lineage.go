package promise

import (
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// This file finds the input record from which each record of a reference was made.

// maxFields bounds the fields of the input, and of the output, that are compared with each other.
const maxFields = 256

// lineage has the IDs of the output records that each input record led to. Inputs with the same
// content share one entry, and an input is absent if the evidence is unclear.
type lineage struct {
	outputs map[string][]string // by the content of the input
	copies  bool                // every output record is an unchanged input record
	linked  bool                // the input of every output record is known
	// field is a unique field of the input that has the value of the promise's ID, or "".
	field string
}

// traceInputs returns the lineage of a reference. idField is the promise's ID.
func traceInputs(ref *Reference, inputs []fakekafka.Record, idField string) (l lineage) {
	contents := map[string]int{}
	for _, r := range inputs {
		contents[content(r)]++
	}
	var sources []string
	sources, l.copies, l.field = link(ref.records, inputs, ref.identify, idField)
	l.linked = sources != nil && !slices.Contains(sources, "")
	// Records that share an ID are only counted, so one of their inputs could stand in for another.
	owners, shared := map[string]string{}, map[string]bool{}
	for i, source := range sources {
		if owner, seen := owners[ref.ids[i]]; seen && owner != source {
			shared[ref.ids[i]] = true
		}
		owners[ref.ids[i]] = source
	}
	l.outputs = map[string][]string{}
	seen := map[string]int{}
	for i, source := range sources {
		// Equal inputs divide their outputs between them.
		if id := ref.ids[i]; source != "" && !shared[id] {
			if seen[id]++; seen[id]%contents[source] == 0 {
				l.outputs[source] = append(l.outputs[source], id)
			}
		}
	}
	return l
}

// link returns the content of each output's input, as sameIdentity does. It links the records by their
// content or ID if every output has that of an input, and otherwise by a field that the application
// copies. The other results are those of a lineage.
func link(outputs, inputs []fakekafka.Record, identify Identity, idField string) (sources []string, copies bool, field string) {
	if sources = sameIdentity(outputs, inputs, byContent); sources != nil {
		return sources, true, ""
	}
	if sources = sameIdentity(outputs, inputs, identify); sources != nil {
		return sources, false, ""
	}
	sources, field = copiedField(outputs, inputs, idField)
	return sources, false, field
}

// Sources returns for each output record the index of the input record from which it was made. It
// returns nil if that of one is unclear. id is a valid ID of a promise.
func Sources(outputs, inputs []fakekafka.Record, id string) (indexes []int) {
	const ambiguous = -1
	index := map[string]int{"": ambiguous}
	for i, r := range inputs {
		if _, seen := index[content(r)]; seen {
			i = ambiguous
		}
		index[content(r)] = i
	}
	identify, _ := ParseIdentity(id)
	sources, _, _ := link(outputs, inputs, identify, fieldName(id))
	for _, source := range sources {
		if index[source] == ambiguous {
			return nil
		}
		indexes = append(indexes, index[source])
	}
	return indexes
}

// sameIdentity returns for each output the content of the input with its identity, or "" if
// different inputs have it. It returns nil unless every output has such an input.
func sameIdentity(outputs, inputs []fakekafka.Record, identify Identity) (sources []string) {
	byID := map[string]string{}
	for _, r := range inputs {
		if id, err := identify(r); err == nil {
			source := content(r)
			if other, seen := byID[id]; seen && other != source {
				source = ""
			}
			byID[id] = source
		}
	}
	for _, r := range outputs {
		id, err := identify(r)
		source, found := byID[id]
		if err != nil || !found {
			return nil
		}
		sources = append(sources, source)
	}
	return sources
}

// copiedField is like sameIdentity for a unique field of the input whose values are in a field of the
// output. Small numbers match by chance. So that field must be the promise's ID, have the same name,
// or have each value as often as the input does; and all such pairs of fields must lead to the same
// inputs. A field is unique if only equal inputs share a value.
func copiedField(outputs, inputs []fakekafka.Record, idField string) (sources []string, field string) {
	in, out := columns(inputs), columns(outputs)
	if _, ok := out[idField]; ok {
		out = map[string]map[int]string{idField: out[idField]}
	}
	keys, contents := map[string]bool{}, make([]string, len(inputs))
	for i, r := range inputs {
		keys[quote(r.Key)], contents[i] = true, content(r)
	}
	keepsKeys := !slices.ContainsFunc(outputs, func(r fakekafka.Record) bool { return !keys[quote(r.Key)] })
	var agreed []int
	for _, from := range slices.Sorted(maps.Keys(in)) {
		index, isUnique := firstWithValue(in[from], contents)
		if !isUnique {
			continue
		}
		for to, values := range out {
			var found []int
			for i := range outputs {
				value, present := values[i]
				source, ok := index[value]
				if !present || !ok || keepsKeys && quote(inputs[source].Key) != quote(outputs[i].Key) {
					break
				}
				found = append(found, source)
			}
			switch {
			case len(found) < len(outputs):
			case to != idField && lastPart(to) != lastPart(from) && !haveSameValues(values, in[from]):
			case agreed != nil && !slices.Equal(agreed, found):
				return nil, ""
			default:
				if agreed = found; to == idField {
					field = from
				}
			}
		}
	}
	for _, i := range agreed {
		sources = append(sources, contents[i])
	}
	return sources, field
}

// columns returns the values of each field by the index of their record. A number equals its text, so
// that an ID can move between a key, a header and a value.
func columns(records []fakekafka.Record) map[string]map[int]string {
	all := map[string]map[int]string{}
	for i := range records {
		fields := fieldsOf(records[i : i+1])
		for _, field := range slices.Sorted(maps.Keys(fields)) {
			if all[field] == nil && len(all) < maxFields {
				all[field] = map[int]string{}
			}
			if all[field] != nil && len(fields[field]) == 1 {
				all[field][i] = strings.Trim(fields[field][0], `"`)
			}
		}
	}
	return all
}

func lastPart(field string) string { return field[strings.LastIndexAny(field, ":.")+1:] }

// firstWithValue returns the index of the first record with each value of a column. It reports false if
// records with different contents share a value.
func firstWithValue(column map[int]string, contents []string) (index map[string]int, isUnique bool) {
	index = map[string]int{}
	for _, i := range slices.Sorted(maps.Keys(column)) {
		if first, seen := index[column[i]]; !seen {
			index[column[i]] = i
		} else if contents[first] != contents[i] {
			return nil, false
		}
	}
	return index, true
}

// haveSameValues reports whether two columns have each value equally often.
func haveSameValues(a, b map[int]string) bool {
	return slices.Equal(slices.Sorted(maps.Values(a)), slices.Sorted(maps.Values(b)))
}

// fieldName returns the name that fieldsOf has for the field of an ID.
func fieldName(id string) string {
	if path, ok := strings.CutPrefix(id, "json:"); ok {
		return "json:" + strings.Join(splitPath(path), ".")
	}
	return id
}
