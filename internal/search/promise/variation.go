package promise

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Variation explains why a second run without faults differs from the reference, and which
// identities would not. It returns "" if both have the same records.
func (ref *Reference) Variation(second []fakekafka.Record) (text string, stable []string) {
	missing, surplus := ref.Missing(second), ref.Surplus(second)
	if missing == "" && surplus == "" {
		return "", nil
	}
	if len(second) != len(ref.records) {
		text = fmt.Sprintf("the first has %d records and the second has %d", len(ref.records), len(second))
		if missing != "" {
			text += "\nonly in the first:" + missing
		}
		if surplus != "" {
			text += "\nonly in the second:" + surplus
		}
		return text, nil
	}
	a, b := fieldsOf(ref.records), fieldsOf(second)
	var varying []string
	all := maps.Clone(a)
	maps.Copy(all, b)
	for _, field := range slices.Sorted(maps.Keys(all)) {
		switch x, y := a[field], b[field]; {
		case !slices.Equal(x, y):
			varying = append(varying, fmt.Sprintf("%s: %s, then %s", name(strconv.Quote(field)), example(x, y), example(y, x)))
		case field != "value" && len(stable) < 3 && len(slices.Compact(slices.Clone(x))) == len(second):
			stable = append(stable, field)
		}
	}
	if len(varying) == 0 {
		return "the same values are combined differently; only in the first:" + missing, stable
	}
	return "these fields vary:" + list(varying), stable
}

// fieldsOf returns the sorted values of each field, by the name that ParseIdentity has for it. A
// value that is not a JSON object or array is the field "value".
func fieldsOf(records []fakekafka.Record) map[string][]string {
	fields := map[string][]string{}
	var walk func(path []string, v any)
	walk = func(path []string, v any) {
		const maxDepth = 16
		if !isContainer(v) || len(path) == maxDepth {
			field := "json:" + strings.Join(path, ".")
			fields[field] = append(fields[field], formatJSON(v))
			return
		}
		object, _ := v.(map[string]any)
		for key, child := range object {
			walk(append(path, name(key)), child)
		}
		array, _ := v.([]any)
		for i, child := range array {
			walk(append(path, strconv.Itoa(i)), child)
		}
	}
	for _, r := range records {
		if r.Key != nil {
			fields["key"] = append(fields["key"], quote(r.Key))
		}
		for _, h := range r.Headers {
			fields["header:"+h.Key] = append(fields["header:"+h.Key], quote(h.Value))
		}
		if v, ok := parseJSON(r.Value); ok && isContainer(v) {
			walk(nil, v)
		} else {
			fields["value"] = append(fields["value"], quote(r.Value))
		}
	}
	for _, values := range fields {
		slices.Sort(values)
	}
	return fields
}

// example returns a value of x, preferably one that the sorted list y lacks.
func example(x, y []string) string {
	if len(x) == 0 {
		return "absent"
	}
	i := slices.IndexFunc(x, func(v string) bool { _, found := slices.BinarySearch(y, v); return !found })
	return name(x[max(i, 0)])
}
