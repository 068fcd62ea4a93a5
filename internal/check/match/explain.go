package match

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

const (
	maxJSONDifferences = 8
	excerptContext     = 16 // bytes shown on each side of the first difference
)

func useJSON(r *Record) string {
	return "the value is in the schema registry's wire format; " +
		r.audience.Pick("JSON(...) compares its decoded form", "expect a JSON value, not a string, to compare its decoded form")
}

// explain lists the differences between a pattern and a record that are hard to see when the two
// are printed next to each other.
func (p *Pattern) explain(r *Record) (notes []string) {
	switch {
	case p.matchesKey(r):
	case p.Key == nil && p.matchesValue(r):
		notes = append(notes, "a null key was expected; "+r.audience.Pick("AnyKey() accepts any key", "omit the key to accept any"))
	default:
		notes = append(notes, p.explainKey(r)...)
	}
	if !p.matchesValue(r) {
		notes = append(notes, p.explainValue(r)...)
	}
	if !p.matchesOffset(r) {
		notes = append(notes, fmt.Sprintf("the Offset field requires offset %d; leave it 0 to accept any", p.Offset))
	}
	if !p.matchesHeaderList(r) {
		notes = append(notes, p.explainHeaderList(r))
	}
	for _, h := range p.missingHeaders(r) {
		notes = append(notes, "missing header"+headersText([]Header{h}))
	}
	for _, want := range slices.Concat(p.Headers, p.HasHeaders) {
		if i := slices.IndexFunc(r.Headers, func(h Header) bool { return h.Key == want.Key }); i >= 0 {
			notes = append(notes, explainBytes("header "+strconv.Quote(want.Key), want.Value, r.Headers[i].Value)...)
		}
	}
	if p.matchesFields(r) { // a predicate may rely on the other conditions
		if pred := p.failedPredicate(r); pred != nil {
			notes = append(notes, fmt.Sprintf("%q is false", pred.Description))
		}
	}
	return notes
}

// explainHeaderList advises HasHeader only if the record has every expected header.
func (p *Pattern) explainHeaderList(r *Record) string {
	for _, want := range p.Headers {
		if !slices.ContainsFunc(r.Headers, func(h Header) bool { return sameHeader(want, h) }) {
			return "the headers differ"
		}
	}
	return "the headers differ; " + r.audience.Pick(
		"With compares the whole list, HasHeader allows other headers", "headers compares the whole list, has_headers allows other headers")
}

func (p *Pattern) explainValue(r *Record) []string {
	if p.isJSON() {
		doc := r.document()
		if doc.err != nil {
			return []string{doc.err.Error()}
		}
		return p.valuesFor(doc.origin).explain(doc.root)
	}
	if r.encoded() && !schemas.Value.Framed(p.Value, r.Headers) {
		return []string{useJSON(r)}
	}
	expected := Record{Value: p.Value, Headers: r.Headers, decode: r.decode, schemas: r.schemas}
	switch want := expected.document().root; want.(type) {
	case map[string]any, []any:
		if doc := r.document(); doc.err == nil {
			if notes := explainJSON(want, doc.root, false); len(notes) > 0 {
				return notes
			}
			advice := r.audience.Pick("use JSON(...) to ignore formatting", "expect a JSON value, not a string, to ignore formatting")
			return append(explainBytes("value", p.Value, r.Value), "the values are equal as JSON; "+advice)
		}
	}
	return explainBytes("value", p.Value, r.Value)
}

func explainJSON(want, got any, subset bool) (notes []string) {
	compareJSON(nil, want, got, subset, func(path []any, want, got any) bool {
		if len(notes) == maxJSONDifferences {
			notes = append(notes, "… and more differences")
			return false
		}
		w, wantString := want.(string)
		g, gotString := got.(string)
		if wantString && gotString && max(len(w), len(g)) > maxShown/2 {
			notes = append(notes, explainBytes(pathText(path), []byte(w), []byte(g))...)
		} else {
			notes = append(notes, fmt.Sprintf("%s: want %s, got %s", pathText(path), jsonText(want), jsonText(got)))
		}
		return true
	})
	return notes
}

// explainBytes locates the first difference, unless both sides are short enough to compare by eye.
func explainBytes(what string, want, got []byte) []string {
	if want == nil || got == nil || max(len(want), len(got)) <= excerptContext || sameBytes(want, got) {
		return nil
	}
	at := commonPrefix(want, got)
	return []string{fmt.Sprintf("%s differs at byte %d: want %s, got %s", what, at, excerpt(want, at), excerpt(got, at))}
}

func commonPrefix(a, b []byte) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

func excerpt(v []byte, at int) string {
	from, to := max(0, at-excerptContext), min(len(v), at+excerptContext)
	text := strconv.Quote(string(v[from:to]))
	if from > 0 {
		text = "…" + text
	}
	if to < len(v) {
		text += "…"
	}
	return text
}

// distance ranks how much a record differs from the pattern, and lists the differences. The same key
// ranks first, then fewer differences, then the longer common prefix.
func (p *Pattern) distance(r *Record) (rank []int, differences []string) {
	differences = p.explain(r)
	rank = []int{0, 0, len(differences), -commonPrefix(p.Value, r.Value)}
	if !p.matchesKey(r) {
		rank[0] = 1
	}
	if r.doc != nil && r.doc.err != nil {
		rank[1] = 1
	}
	return rank, differences
}

// closest returns the record that most resembles the pattern, and how it differs.
func (p *Pattern) closest(records []*Record) (best *Record, notes []string) {
	var bestRank []int
	for _, r := range records {
		if rank, differences := p.distance(r); best == nil || slices.Compare(rank, bestRank) < 0 {
			best, bestRank, notes = r, rank, differences
		}
	}
	return best, notes
}
