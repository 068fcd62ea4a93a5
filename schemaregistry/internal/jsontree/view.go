package jsontree

import (
	"cmp"
	"encoding/json"
	"iter"
	"math"
	"slices"
	"strings"
	"sync"
)

// View is a value whose items and members are read from the text on demand. Records are read in
// this way, because a tree can be a hundred times as large as its text.
type View struct {
	Kind   Kind
	Offset int    // as in Value
	Text   string // likewise
	source *source
}

// Entry is a member of a [View].
type Entry struct {
	Key   string
	Value View
}

// source is a valid text.
type source struct {
	text string
	// spans has the arrays and objects of at least minSpan bytes, in the order of their starts.
	// Without it, each level of nesting would scan all the levels within it again.
	spans []span

	// objects has the members of the recently read objects of at least minCached bytes, by offset.
	// Without it, each branch of an Avro union would scan them again. cached counts the members.
	mu      sync.Mutex
	objects map[int][]Entry
	cached  int
}

type span struct{ start, end int }

const (
	minSpan          = 64
	minCached        = 1024
	maxCachedMembers = 1 << 14 // besides those of the last object
)

// Read is like [Parse], but returns a view.
func Read(text string, maxDepth int) (View, error) {
	p, err := newParser(text, maxDepth)
	if err != nil {
		return View{}, err
	}
	s := &source{text: text}
	open := make([]int, 0, 16) // positions in s.spans
	for at, opens := range brackets(text, 0) {
		if opens {
			open, s.spans = append(open, len(s.spans)), append(s.spans, span{start: at})
			continue
		}
		last := open[len(open)-1]
		open, s.spans[last].end = open[:len(open)-1], at+1
		if at+1-s.spans[last].start < minSpan {
			s.spans = s.spans[:last]
		}
	}
	return s.view(&p), nil
}

// View returns a view of a copy of v.
func (v *Value) View() View {
	view, _ := Read(string(Style{}.Append(nil, v)), math.MaxInt) // The text is valid.
	return view
}

// view returns the next value and moves p to its end.
func (s *source) view(p *parser) View {
	v := View{Kind: p.kind(), source: s}
	if v.Offset = p.at; v.Kind == Array || v.Kind == Object {
		p.at = s.end(p.at)
	} else {
		v.Text = p.scalar()
	}
	return v
}

// end returns the position after the array or object at start.
func (s *source) end(start int) (end int) {
	if end, ok := s.spanEnd(start); ok {
		return end
	}
	depth := 0
	for at, opens := range brackets(s.text, start) {
		if opens {
			depth++
		} else if depth, end = depth-1, at+1; depth == 0 {
			break
		}
	}
	return end
}

// spanEnd is like end, but reports false for an array or object that is not in s.spans.
func (s *source) spanEnd(start int) (int, bool) {
	i, ok := slices.BinarySearchFunc(s.spans, start, func(s span, start int) int { return cmp.Compare(s.start, start) })
	if !ok {
		return 0, false
	}
	return s.spans[i].end, true
}

// Items returns the items of an array, and nothing for another value.
func (v View) Items() iter.Seq2[int, View] {
	return func(yield func(int, View) bool) {
		if v.Kind != Array {
			return
		}
		p := parser{v.source.text, v.Offset + 1}
		for i := 0; p.next() != ']' && yield(i, v.source.view(&p)); i++ {
		}
	}
}

// Len returns the number of items in an array.
func (v View) Len() (n int) {
	for range v.Items() {
		n++
	}
	return n
}

// Members returns the members of an object, and nothing for another value. A repeated key has its
// first position and its last value. The caller must not change the result.
func (v View) Members() []Entry { return v.members(make([]Entry, 0, 8)) } // on the caller's stack

func (v View) members(buffer []Entry) []Entry {
	if v.Kind != Object {
		return nil
	}
	s := v.source
	if end, ok := s.spanEnd(v.Offset); !ok || end-v.Offset < minCached {
		return v.appendMembers(buffer)
	}
	s.mu.Lock() // The view of a default belongs to a schema, which goroutines share.
	defer s.mu.Unlock()
	members, ok := s.objects[v.Offset]
	if !ok {
		if s.objects == nil || s.cached > maxCachedMembers {
			s.objects, s.cached = map[int][]Entry{}, 0
		}
		members = v.appendMembers(nil)
		s.objects[v.Offset], s.cached = members, s.cached+cap(members)
	}
	return members
}

func (v View) appendMembers(members []Entry) []Entry {
	if v.Kind != Object {
		return nil
	}
	var index map[string]int // positions in members, only for large objects
	for p := (parser{v.source.text, v.Offset + 1}); p.next() != '}'; {
		if index == nil && len(members) == maxUnindexed {
			members = slices.Grow(members, v.source.count(p)/2) // Growing in steps takes five times as much.
			index = make(map[string]int, cap(members))
			for i, m := range members {
				index[m.Key] = i
			}
		}
		key := p.string()
		i, repeated := index[key]
		if index == nil {
			i = slices.IndexFunc(members, func(m Entry) bool { return m.Key == key })
			repeated = i >= 0
		}
		if !repeated {
			if i, members = len(members), append(members, Entry{Key: key}); index != nil {
				index[key] = i
			}
		}
		members[i].Value = v.source.view(&p)
	}
	return members
}

// count returns the number of keys and values from p to the end of its object.
func (s *source) count(p parser) (n int) {
	for ; p.next() != '}'; n++ {
		s.view(&p)
	}
	return n
}

// SortedMembers returns the members in the order of their keys.
func (v View) SortedMembers() []Entry {
	members := v.appendMembers(nil)
	slices.SortFunc(members, func(a, b Entry) int { return strings.Compare(a.Key, b.Key) })
	return members
}

// Plain returns a scalar as encoding/json decodes it with UseNumber, and otherwise v itself.
func (v View) Plain() any {
	switch v.Kind {
	case Null:
		return nil
	case Bool:
		return v.Text == "true"
	case Number:
		return json.Number(v.Text)
	case String:
		return v.Text
	}
	return v
}

// Describe returns a short form of v for an error message.
func (v View) Describe() string { return (&Value{Kind: v.Kind, Text: v.Text}).Describe() }

// MarshalJSON returns the text of [View.Append].
func (v View) MarshalJSON() ([]byte, error) { return v.Append(nil), nil }

// Append appends v as the zero [Style] does.
func (v View) Append(dst []byte) []byte {
	switch v.Kind {
	case String:
		return AppendString(dst, v.Text)
	case Array:
		dst = append(dst, '[')
		for i, item := range v.Items() {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = item.Append(dst)
		}
		return append(dst, ']')
	case Object:
		dst = append(dst, '{')
		for i, m := range v.Members() {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = m.Value.Append(append(AppendString(dst, m.Key), ':'))
		}
		return append(dst, '}')
	}
	return append(dst, v.Text...)
}
