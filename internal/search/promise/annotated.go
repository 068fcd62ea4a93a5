package promise

import (
	"encoding/json"
	"hash/maphash"
	"slices"
	"strconv"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/match"
)

// This file recognizes an annotated input: a JSON object that has the key and all fields of an input,
// and may have more fields at any depth.

// A fieldHash stands for the key of a record, the path of one JSON field, and the value there.
type fieldHash uint64

var fieldSeed = maphash.MakeSeed()

func (h fieldHash) with(text string) fieldHash {
	type step struct {
		parent fieldHash
		text   string
	}
	return fieldHash(maphash.Comparable(fieldSeed, step{h, text}))
}

// hashFields returns the sorted fields of a record. It returns none unless the value is a JSON object.
func hashFields(r fakekafka.Record) (fields []fieldHash) {
	var walk func(path fieldHash, v any)
	walk = func(path fieldHash, v any) {
		var text string
		switch v := v.(type) {
		case map[string]any:
			text = "{"
			for name, child := range v {
				walk(path.with(name), child)
			}
		case []any:
			text = "[" + strconv.Itoa(len(v))
			for i, child := range v {
				walk(path.with(strconv.Itoa(i)), child)
			}
		case json.Number: // the application has decoded and encoded it, so 1.50 may have become 1.5
			text = match.CanonicalNumber(v)
		default:
			text = formatJSON(v)
		}
		fields = append(fields, path.with(text))
	}
	root, _ := parseJSON(r.Value)
	object, _ := root.(map[string]any)
	key := fieldHash(0).with(quote(r.Key))
	for name, child := range object {
		walk(key.with(name), child)
	}
	slices.Sort(fields)
	return fields
}

// An objectIndex lists each input under only one of its fields, the one with the shortest list. A
// letter is thus compared with few inputs, even if all of them have some fields in common.
type objectIndex map[fieldHash][]indexedObject

type indexedObject struct {
	input  int
	fields []fieldHash
}

// add omits the empty object, which every letter with its key would fit.
func (x objectIndex) add(input int, r fakekafka.Record) {
	if fields := hashFields(r); len(fields) > 0 {
		rarest := slices.MinFunc(fields, func(a, b fieldHash) int { return len(x[a]) - len(x[b]) })
		x[rarest] = append(x[rarest], indexedObject{input, fields})
	}
}

// within returns the inputs whose key and fields r has.
func (x objectIndex) within(r fakekafka.Record) (found []indexedObject) {
	fields := hashFields(r)
	isAbsent := func(field fieldHash) bool {
		_, ok := slices.BinarySearch(fields, field)
		return !ok
	}
	for _, field := range fields {
		for _, object := range x[field] {
			if !slices.ContainsFunc(object.fields, isAbsent) {
				found = append(found, object)
			}
		}
	}
	return found
}

// FindAnnotated is like Find for the inputs whose key and JSON fields are all in a letter, or in an
// object that it encloses. It returns only those with the most fields, because an invalid input
// often is a valid one that lacks a field.
//
// An output may have all fields of its input too, but a parked output excuses no other output of that
// input. So compare the letter with the outputs first.
func (x *Inputs) FindAnnotated(letter Letter) (found [][]int) {
	var inputs []int
	most := 0
	for _, r := range append(letter.Payloads(), letter.Record) {
		for _, object := range x.objects.within(r) {
			if len(object.fields) > most {
				inputs, most = nil, len(object.fields)
			}
			if len(object.fields) == most {
				inputs = append(inputs, object.input)
			}
		}
	}
	slices.Sort(inputs)
	for _, i := range slices.Compact(inputs) {
		equal, _ := x.equalTo(x.records[i], false)
		found = append(found, equal)
	}
	return found
}

// copiedParts returns the parts that a letter has only because it annotates an input with such fields.
// The field "items":[] does not enclose an input with the value [].
func (x *Inputs) copiedParts(letter Letter) map[string]bool {
	parts := map[string]bool{}
	for _, object := range x.objects.within(letter.Record) {
		for _, part := range (Letter{Record: x.records[object.input]}).Payloads() {
			parts[string(part.Value)] = true
		}
	}
	return parts
}
