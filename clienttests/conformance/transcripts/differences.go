package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// inMemoryCause heads the listed differences that do not occur over TCP.
const inMemoryCause = "[Effects of the in-memory network]"

// knownDifferences maps the ID of a scenario to a line for each of its steps that differ.
type knownDifferences map[string][]string

// readDifferences reads the lists in dir that apply to a replay on fakekafka.
func readDifferences(dir string, defaultTimings, tcp bool) (knownDifferences, error) {
	files := []string{"differences.txt"}
	if defaultTimings {
		files = append(files, "default-timings.txt")
	}
	known := knownDifferences{}
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(dir, file))
		if err != nil {
			return nil, err
		}
		listed, err := parseDifferences(string(text), tcp)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		for id := range listed {
			if _, err := os.Stat(filepath.Join(dir, "golden", id+".json")); err != nil {
				return nil, fmt.Errorf("%s lists %s, which does not exist", file, id)
			}
		}
		maps.Copy(known, listed)
	}
	return known, nil
}

// parseDifferences parses a list. With tcp, it omits the scenarios under inMemoryCause.
func parseDifferences(text string, tcp bool) (knownDifferences, error) {
	steps, causes := knownDifferences{}, map[string]string{}
	var cause, scenario string
	for i, line := range strings.Split(text, "\n") {
		switch trimmed := strings.TrimSpace(line); {
		case trimmed == "" || trimmed[0] == '#':
		case line[0] == '[':
			cause, scenario = trimmed, ""
		case line[0] == ' ' && scenario != "":
			steps[scenario] = append(steps[scenario], trimmed)
		case line[0] == ' ':
			return nil, fmt.Errorf("line %d: a step must follow a scenario", i+1)
		case cause == "":
			return nil, fmt.Errorf("line %d: a scenario must follow a cause in brackets", i+1)
		case causes[trimmed] != "":
			return nil, fmt.Errorf("line %d: %s is listed twice", i+1, trimmed)
		default:
			scenario, causes[trimmed] = trimmed, cause
		}
	}
	for scenario, cause := range causes {
		if len(steps[scenario]) == 0 {
			return nil, fmt.Errorf("%s has no steps", scenario)
		}
		if tcp && cause == inMemoryCause {
			delete(steps, scenario)
		}
	}
	return steps, nil
}

// check returns an error unless the differences of a replay are exactly the listed ones.
func (k knownDifferences) check(id string, diffs []difference) error {
	var summaries []string
	for _, d := range diffs {
		summaries = append(summaries, make([]string, d.step-1-len(summaries))...)
		summaries = append(summaries, d.summary)
	}
	listed, got := k[id], numberSteps(summaries)
	if slices.Equal(listed, got) {
		return nil
	}
	var b strings.Builder
	for _, line := range listed {
		if !slices.Contains(got, line) {
			fmt.Fprintf(&b, "\n  listed, but did not occur: %s", line)
		}
	}
	for _, line := range got {
		if !slices.Contains(listed, line) {
			fmt.Fprintf(&b, "\n  not listed: %s", line)
		}
	}
	if len(listed) == 0 {
		fmt.Fprintf(&b, "\n  %v", diffs[0].err)
	}
	return fmt.Errorf("the differences from Kafka's responses are not the listed ones:%s", &b)
}

// numberSteps prefixes each non-empty description with its step, and joins equal neighbors in a range.
func numberSteps(descriptions []string) (lines []string) {
	for first := 0; first < len(descriptions); {
		text, end := descriptions[first], first+1
		for end < len(descriptions) && descriptions[end] == text {
			end++
		}
		switch {
		case text == "":
		case end == first+1:
			lines = append(lines, fmt.Sprintf("%d %s", end, text))
		default:
			lines = append(lines, fmt.Sprintf("%d-%d %s", first+1, end, text))
		}
		first = end
	}
	return lines
}

// describe returns how a step that failed with err differs from its recording.
func (r *runner) describe(s *Step, err error) string {
	if _, differs := err.(errDiff); differs && s.Pending != "" {
		return "response to " + s.Pending + " has arrived"
	}
	if want, parseErr := tree.Parse(s.Expect); parseErr == nil && r.lastGot != nil {
		if fields := differingFields(r.env, want, r.lastGot, s.order(), ""); len(fields) > 0 {
			return strings.Join(fields, " ")
		}
	}
	return err.Error()
}

// differingFields returns PATH=VALUE for each field of got that does not match want. It binds the
// placeholders in the fields that match, so that later steps can use them.
func differingFields(e *tree.Bindings, want, got any, order tree.Order, path string) []string {
	if bound, m := (tree.Rules{Order: order}).Match(want, got, e, path); m == nil {
		e.Values = bound.Values
		return nil
	}
	var fields []string
	switch w := want.(type) {
	case *tree.Object:
		g, ok := got.(*tree.Object)
		if !ok || !slices.Equal(w.Keys, g.Keys) {
			break
		}
		keys := w.Keys
		if w.Values["ErrorCode"] != g.Values["ErrorCode"] {
			keys = []string{"ErrorCode"} // an error response has no other values
		}
		for _, k := range keys {
			fields = append(fields, differingFields(e, w.Values[k], g.Values[k], order, path+"."+k)...)
		}
	case []any:
		g, ok := got.([]any)
		if !ok || len(w) != len(g) || !isObject(w[0]) {
			break
		}
		rest := slices.Clone(g)
		for i := range w {
			j := 0
			if !order.ByPosition(path) {
				j = closest(e, w[i], rest)
			}
			fields = append(fields, differingFields(e, w[i], rest[j], order, fmt.Sprintf("%s[%d]", path, i))...)
			rest = slices.Delete(rest, j, j+1)
		}
	}
	if len(fields) == 0 {
		return []string{strings.TrimPrefix(path, ".") + "=" + abbreviate(generalize(e, got), order)}
	}
	return fields
}

func isObject(j any) bool {
	_, ok := j.(*tree.Object)
	return ok
}

// identifiers are the fields that say which entry of an array an object is.
var identifiers = []string{"Group", "MemberID", "TopicID", "Topic", "Partition", "Name"}

// closest returns the index of the candidate that corresponds to want.
func closest(e *tree.Bindings, want any, candidates []any) int {
	costs := make([]int, len(candidates))
	for i, c := range candidates {
		for _, field := range differingFields(e.Clone(), want, c, tree.AsSets, "") {
			costs[i]++
			if name, _, _ := strings.Cut(field, "="); slices.Contains(identifiers, name) {
				costs[i] += 1000
			}
		}
	}
	return slices.Index(costs, slices.Min(costs))
}

// abbreviate prints a value compactly. It prints only the length of a long array or byte string.
func abbreviate(j any, order tree.Order) string {
	const maxLength = 100
	switch j := j.(type) {
	case *tree.Object:
		fields := make([]string, len(j.Keys))
		for i, k := range j.Keys {
			fields[i] = k + ":" + abbreviate(j.Values[k], order)
		}
		return "{" + strings.Join(fields, ",") + "}"
	case []any:
		entries := make([]string, len(j))
		for i := range j {
			entries[i] = abbreviate(j[i], order)
		}
		if order == tree.AsSets { // the order of topics depends on their random IDs
			slices.SortFunc(entries, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
		}
		if text := "[" + strings.Join(entries, ",") + "]"; len(text) <= maxLength {
			return text
		}
		return fmt.Sprintf("(%d entries)", len(j))
	case string:
		if digits, ok := strings.CutPrefix(j, "hex:"); ok && len(j) > maxLength/2 {
			return fmt.Sprintf("(%d bytes)", len(digits)/2)
		}
	}
	return tree.Flat(j)
}
