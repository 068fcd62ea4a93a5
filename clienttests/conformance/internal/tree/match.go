package tree

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// Order says how arrays are compared.
type Order int

const (
	// AsSets pairs the entries in any order.
	AsSets Order = iota
	// AsSent pairs them by position, except in arrays named Members, whose order is arbitrary.
	AsSent
	// Sorted is for trees that the caller has sorted. It pairs all entries by position, and compares
	// the lengths last, so that an expected surplus does not hide a difference before it.
	Sorted
)

// ByPosition reports whether the entries of the array at path are paired by position.
func (o Order) ByPosition(path string) bool {
	return o == Sorted || (o == AsSent && !strings.HasSuffix(path, ".Members"))
}

// Rules configure a comparison.
type Rules struct {
	Order   Order
	Partial bool // ignores the keys that want lacks
}

// A Mismatch is the first difference between two trees.
type Mismatch struct {
	Path      string // with indexes: "response.Topics[0].ErrorCode"
	Want, Got any
	Reason    string // optional
}

func (m *Mismatch) String() string {
	return m.Path + ": " + cmp.Or(m.Reason, fmt.Sprintf("want %s, got %s", Short(m.Want), Short(m.Got)))
}

// Match compares got with want, whose strings may be placeholders (see FORMAT.md). It returns the
// bindings after the comparison, or else the first difference. It does not modify e.
func (r Rules) Match(want, got any, e *Bindings, path string) (*Bindings, *Mismatch) {
	switch w := want.(type) {
	case *Object:
		if g, ok := got.(*Object); ok {
			return r.matchObject(w, g, e, path)
		}
	case []any:
		if g, ok := got.([]any); ok {
			return r.matchArray(w, g, e, path)
		}
	case string:
		return matchString(w, got, e, path)
	default:
		if Text(want) == Text(got) {
			return e, nil
		}
	}
	return nil, &Mismatch{path, want, got, ""}
}

func matchString(want string, got any, e *Bindings, path string) (*Bindings, *Mismatch) {
	text, isString := got.(string)
	isPlaceholder := strings.HasPrefix(want, "$") && placeholder.FindString(want) == want
	switch {
	case !isPlaceholder:
		if isString && text == want {
			return e, nil
		}
		if expanded, err := e.Substitute(want); err == nil && isString && expanded == text {
			return e, nil
		}
	case nameOf(want) == "$any":
		return e, nil
	case nameOf(want) == "$msg":
		if isString {
			return e, nil
		}
	case bindable(got):
		e = e.Clone()
		if err := e.Bind(nameOf(want), Text(got)); err != nil {
			return nil, &Mismatch{path, want, got, err.Error()}
		}
		return e, nil
	}
	return nil, &Mismatch{path, want, got, ""}
}

func bindable(v any) bool {
	switch v.(type) {
	case *Object, []any, nil:
		return false
	}
	return true
}

func (r Rules) matchObject(want, got *Object, e *Bindings, path string) (_ *Bindings, m *Mismatch) {
	for _, k := range want.Keys {
		value, ok := got.Values[k]
		if !ok {
			return nil, &Mismatch{path + "." + k, want.Values[k], nil, "missing"}
		}
		if e, m = r.Match(want.Values[k], value, e, path+"."+k); m != nil {
			return nil, m
		}
	}
	for _, k := range got.Keys {
		if _, ok := want.Values[k]; !ok && !r.Partial {
			return nil, &Mismatch{path + "." + k, nil, got.Values[k], "unexpected"}
		}
	}
	return e, nil
}

func (r Rules) matchArray(want, got []any, e *Bindings, path string) (_ *Bindings, m *Mismatch) {
	if len(want) != len(got) && r.Order != Sorted {
		return nil, r.lengthMismatch(want, got, e, path)
	}
	if !r.Order.ByPosition(path) {
		r.Order = AsSets
		return r.matchSet(want, got, make([]bool, len(got)), 0, e, path)
	}
	for i := range min(len(want), len(got)) {
		if e, m = r.Match(want[i], got[i], e, fmt.Sprintf("%s[%d]", path, i)); m != nil {
			return nil, m
		}
	}
	if len(want) != len(got) {
		return nil, r.lengthMismatch(want, got, e, path)
	}
	return e, nil
}

// matchSet pairs want[i:] with the unused entries of got. It backtracks, because a placeholder can
// match the wrong entry.
func (r Rules) matchSet(want, got []any, used []bool, i int, e *Bindings, path string) (*Bindings, *Mismatch) {
	if i == len(want) {
		return e, nil
	}
	var first *Mismatch
	var tried []any // entries that bound nothing and led to no match, so equal ones would fail too
	for k := range got {
		j := (i + k) % len(got) // the same position gives the clearest message
		if used[j] || slices.ContainsFunc(tried, func(x any) bool { return reflect.DeepEqual(x, got[j]) }) {
			continue
		}
		bound, m := r.Match(want[i], got[j], e, fmt.Sprintf("%s[%d]", path, i))
		if m == nil {
			used[j] = true
			var all *Bindings
			if all, m = r.matchSet(want, got, used, i+1, bound, path); m == nil {
				return all, nil
			}
			used[j] = false
			if len(bound.Values) == len(e.Values) {
				tried = append(tried, got[j])
			}
		}
		first = cmp.Or(first, m)
	}
	return nil, first
}

// lengthMismatch names the first few entries that only one of the arrays has.
func (r Rules) lengthMismatch(want, got []any, e *Bindings, path string) *Mismatch {
	r.Order = AsSets
	var missing []any
	surplus := slices.Clone(got)
	for _, w := range want {
		i := slices.IndexFunc(surplus, func(g any) bool {
			_, m := r.Match(w, g, e, "")
			return m == nil
		})
		if i < 0 {
			missing = append(missing, w)
		} else {
			surplus = slices.Delete(surplus, i, i+1)
		}
	}
	reason := fmt.Sprintf("want %d entries, got %d", len(want), len(got))
	return &Mismatch{path, want, got, reason + listEntries("missing", missing) + listEntries("surplus", surplus)}
}

func listEntries(title string, entries []any) (text string) {
	if len(entries) > 0 {
		text = fmt.Sprintf("\n        %s (%d):", title, len(entries))
	}
	for _, entry := range entries[:min(len(entries), 8)] {
		text += " " + Short(entry)
	}
	return text
}
