package match

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Limits on the size of a diff.
const (
	diffContext = 3   // matching records shown around a difference
	diffDepth   = 500 // records compared after the first difference
	diffLines   = 60
	maxListed   = 20 // records in a list of missing or unexpected ones
)

const noteIndent = "        "

// diff describes why the expectation does not hold. Expected records are marked "-" and actual
// ones "+".
func (v *evaluation) diff() string {
	v.trim()
	var lines []string
	switch v.Kind {
	case NoMore:
		lines = append(list(v.sorted(), v.omitted, "    ", v.actual), v.broken...)
	case InOrder:
		lines = v.diffInOrder()
	case PerKey:
		if v.spread != "" {
			return "    " + v.spread
		}
		lines = v.diffPerKey()
	case AnyOrder:
		partners, _ := v.pairing.partners()
		lines = v.diffUnordered(partners, nil)
	case AtLeastOnce:
		lines = v.diffUnordered(v.pairing.partners())
	case AtMostOnce:
		surplus := slices.DeleteFunc(slices.Clone(v.sorted()), func(r *Record) bool { return r.accepted })
		lines = append([]string{"    " + textfmt.Count(len(surplus)+v.omitted, "duplicate")}, list(surplus, v.omitted, "  + ", v.actual)...)
	case Count:
		lines = append([]string{"    " + textfmt.Count(len(v.records), "record")}, list(v.sorted(), 0, "    ", v.actual)...)
	}
	if slices.ContainsFunc(v.records, func(r *Record) bool { return r.Removed && !r.accepted }) {
		lines = append(lines, "    deleted records count too; "+checkEarlier(v.records[0].audience))
	}
	if v.early && v.Kind != NoMore {
		lines = append(lines, "    the wait ended early, because "+v.whyFinal())
	}
	return strings.Join(lines, "\n")
}

func (v *evaluation) whyFinal() string {
	if v.Kind == AtMostOnce {
		return "no later record can remove a duplicate"
	}
	which, next := "a record", "the next expected one"
	if _, misfit := v.orderedPartners(); misfit != nil { // a predicate may have changed its result
		which = "the record at " + misfit.location()
	}
	if v.Kind == PerKey {
		next += " of its key"
	}
	return fmt.Sprintf("%s is not %s, and no later record can precede it", which, next)
}

// absent marks an expected record that the topic lacks.
func (v *evaluation) absent() string {
	if v.early {
		return "   (not received yet)"
	}
	return "   (missing)"
}

// actual formats a record, with its timestamp if the expectation compares any.
func (e Expectation) actual(r *Record) string {
	text := r.String()
	if slices.ContainsFunc(e.Patterns, func(p Pattern) bool { return !p.Timestamp.IsZero() }) {
		text += " at " + timeText(r.Timestamp)
	}
	return fmt.Sprintf("%s   (%s)", text, r.location())
}

// list formats the first items, and counts the rest together with the omitted ones.
func list[T any](items []T, omitted int, prefix string, format func(T) string) (lines []string) {
	for _, item := range items[:min(len(items), maxListed)] {
		lines = append(lines, prefix+format(item))
	}
	if more := len(items) + omitted - len(lines); more > 0 {
		lines = append(lines, fmt.Sprintf("%s… and %d more", prefix, more))
	}
	return lines
}

func (v *evaluation) diffUnordered(partners, duplicates []*Record) []string {
	head, missing, others := v.unpaired(partners, duplicates)
	return append([]string{head}, v.listUnpaired(missing, others, v.omitted)...)
}

// diffPerKey begins with the first key that has a wrong record. The other keys may only be late.
func (v *evaluation) diffPerKey() []string {
	partners, misfit := v.orderedPartners()
	if misfit == nil {
		return v.diffUnordered(partners, nil)
	}
	key, queue := v.queueOf(misfit)
	isOfKey := map[*Pattern]bool{}
	for _, i := range queue {
		isOfKey[&v.Patterns[i]] = true
	}
	head, missing, others := v.unpaired(partners, nil)
	ownMissing, missing := split(missing, func(p *Pattern) bool { return isOfKey[p] })
	ownOthers, others := split(others, func(r *Record) bool {
		name, _ := v.queueOf(r)
		return name == key
	})
	return slices.Concat([]string{head}, v.listUnpaired(ownMissing, ownOthers, 0), v.listUnpaired(missing, others, v.omitted), v.noteSpread(misfit))
}

func split[T any](items []T, selects func(T) bool) (selected, rest []T) {
	for _, item := range items {
		if selects(item) {
			selected = append(selected, item)
		} else {
			rest = append(rest, item)
		}
	}
	return selected, rest
}

// unpaired returns the patterns and the records without a partner, and the first line of their diff.
func (v *evaluation) unpaired(partners, duplicates []*Record) (head string, missing []*Pattern, others []*Record) {
	accepted := map[*Record]bool{}
	for i, r := range slices.Concat(partners, duplicates) {
		accepted[r] = true
		if r == nil {
			missing = append(missing, &v.Patterns[i])
		}
	}
	others = slices.DeleteFunc(slices.Clone(v.sorted()), func(r *Record) bool { return accepted[r] })
	return fmt.Sprintf("    %d of %d matched", len(partners)-len(missing), len(partners)), missing, others
}

func (v *evaluation) listUnpaired(missing []*Pattern, others []*Record, omitted int) []string {
	compared := others[:v.depth(others)]
	return slices.Concat(list(missing, 0, "  - ", func(p *Pattern) string {
		if v.Kind == PerKey && slices.ContainsFunc(others, func(r *Record) bool { return p.matches(new(*r)) }) {
			return p.String() + "   (present, but out of order)"
		}
		text := p.String() + v.absent()
		if v.omittedExpectedKey {
			text = strings.TrimSuffix(text, ")") + " or out of order)"
		}
		if r, notes := p.closest(compared); len(notes) > 0 {
			text += "\n      the closest record is at " + r.location() + ":\n" + noteIndent + strings.Join(notes, "\n"+noteIndent)
		}
		return text
	}), list(others, omitted, "  + ", v.actual))
}

// diffInOrder aligns both lists, so that one missing or extra record is one line.
func (v *evaluation) diffInOrder() (lines []string) {
	partners, _ := v.orderedPartners()
	from, records := max(0, slices.Index(partners, nil)), v.sorted()
	same := func(p *Pattern, r *Record) { lines = append(lines, fmt.Sprintf("    %s   (%s)", p, r.location())) }
	if skipped := from - diffContext; skipped > 0 {
		lines = append(lines, fmt.Sprintf("    … %d matched", skipped))
	}
	for i := max(0, from-diffContext); i < from; i++ {
		same(&v.Patterns[i], records[i])
	}
	want, got := v.Patterns[from:min(len(v.Patterns), from+diffDepth)], records[from:from+v.depth(records[from:])]
	if len(got) < len(records[from:]) { // the other patterns are not known to be missing
		want = want[:min(len(want), len(got))]
	}
	pairs := alignment(want, got)
	i, j := 0, 0
	for n, pair := range pairs {
		lines = append(lines, v.hunk(want[i:pair[0]], got[j:pair[1]], "")...)
		switch r := runAround(pairs, n); {
		case r.before < diffContext || r.after < diffContext:
			same(&want[pair[0]], got[pair[1]])
		case r.before == diffContext:
			lines = append(lines, fmt.Sprintf("    … %d matched", r.after-diffContext+1))
		}
		i, j = pair[0]+1, pair[1]+1
	}
	end := min(len(got), j+len(want)-i)
	lines = append(lines, v.hunk(want[i:], got[j:end], v.absent())...)
	if more := len(lines) - diffLines; more > 0 {
		lines = append(lines[:diffLines], fmt.Sprintf("    … %d more lines (%s expected, %d found)", more, textfmt.Count(len(v.Patterns), "record"), len(records)+v.omitted))
	} else {
		lines = append(lines, list(records[from+end:], v.omitted, "    ", func(r *Record) string {
			return fmt.Sprintf("%s   (%s, not compared)", r, r.location())
		})...)
	}
	if partial := v.omitted > 0 || len(got) < len(records[from:]); v.severalPartitions && (partial || inLaterPartition(want, got)) {
		lines = append(lines, records[0].audience.Pick(
			"    (InOrder reads one partition after another, and Kafka has no order across partitions: consider PerKey or AnyOrder)",
			"    (in_order reads one partition after another, and Kafka has no order across partitions: consider per_key or any_order)"))
	}
	return lines
}

// inLaterPartition reports whether the first pattern matches a record in a later partition than that
// of the record in its place.
func inLaterPartition(want []Pattern, got []*Record) bool {
	return len(want) > 0 && slices.ContainsFunc(got, func(r *Record) bool {
		return r.Partition != got[0].Partition && want[0].matches(r)
	})
}

// hunk prints each expected record above the record found in its place, or with the suffix.
func (v *evaluation) hunk(want []Pattern, got []*Record, suffix string) (lines []string) {
	for i := range max(len(want), len(got)) {
		switch {
		case i >= len(got):
			lines = append(lines, "  - "+want[i].String()+suffix)
		case i >= len(want):
			lines = append(lines, "  + "+v.actual(got[i]))
		default:
			lines = append(lines, "  - "+want[i].String(), "  + "+v.actual(got[i]))
			for _, note := range want[i].explain(got[i]) {
				lines = append(lines, noteIndent+note)
			}
		}
	}
	return lines
}

// run counts the consecutive pairs directly before and after one pair.
type run struct{ before, after int }

func runAround(pairs [][2]int, n int) (r run) {
	together := func(k int) bool { return pairs[k][0]-pairs[k-1][0] == 1 && pairs[k][1]-pairs[k-1][1] == 1 }
	for k := n; k > 0 && together(k); k-- {
		r.before++
	}
	for k := n + 1; k < len(pairs) && together(k); k++ {
		r.after++
	}
	return r
}

// alignment returns a longest common subsequence as pairs of indexes into want and got.
func alignment(want []Pattern, got []*Record) (pairs [][2]int) {
	longest := make([][]int, len(want)+1) // common subsequence of want[i:] and got[j:]
	for i := range longest {
		longest[i] = make([]int, len(got)+1)
	}
	for i := len(want) - 1; i >= 0; i-- {
		for j := len(got) - 1; j >= 0; j-- {
			if want[i].matches(got[j]) {
				longest[i][j] = longest[i+1][j+1] + 1
			} else {
				longest[i][j] = max(longest[i+1][j], longest[i][j+1])
			}
		}
	}
	for i, j := 0, 0; i < len(want) && j < len(got); {
		switch {
		case want[i].matches(got[j]):
			pairs = append(pairs, [2]int{i, j})
			i, j = i+1, j+1
		case longest[i+1][j] >= longest[i][j+1]:
			i++
		default:
			j++
		}
	}
	return pairs
}
