package main

import (
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// difference is the first point at which the brokers disagree.
type difference struct {
	step             int // the last one sent; -1 in the preparation
	request          kmsg.Request
	frame            []byte
	mutations        []mutation
	late             bool // the response is to an earlier, parked request
	prefix           string
	kafka, ours      result
	where, want, got string
}

// key identifies the kind of difference. A difference that recurs has the same key.
func (d *difference) key() string {
	return fmt.Sprintf("%s %s", kmsg.NameForKey(d.request.Key()), regexp.MustCompile(`\[\d+\]`).ReplaceAllString(d.where, "[]"))
}

func (d *difference) print() string {
	var b strings.Builder
	notes := ""
	for _, m := range d.mutations {
		notes += "; " + m.text
	}
	if d.late {
		notes += "; the answer to an earlier request"
	}
	fmt.Fprintf(&b, "%s v%d%s\n  request %s\n  frame   %s\n  differs at %s: Kafka %.300s, fakekafka %.300s\n", kmsg.NameForKey(d.request.Key()), d.request.GetVersion(), notes,
		abbreviate(tree.Flat(treeOf(d.request))), hex.EncodeToString(d.frame[:min(len(d.frame), 1000)]), d.where, abbreviate(d.want), abbreviate(d.got))
	fmt.Fprintf(&b, "  Kafka     %s\n  fakekafka %s\n", abbreviate(d.kafka.String()), abbreviate(d.ours.String()))
	return strings.ReplaceAll(b.String(), d.prefix, "~")
}

// repeats matches a long run of one letter, or of zero bytes in hex.
var repeats = regexp.MustCompile(`n{100,}|m{100,}|(00){40,}`)

// abbreviate shortens the runs in a text, and truncates it if it is still too long.
func abbreviate(s string) string {
	s = repeats.ReplaceAllStringFunc(s, func(r string) string { return fmt.Sprintf("%s...(%d)", r[:2], len(r)) })
	if len(s) > 1500 {
		s = s[:1500] + "..."
	}
	return s
}

// report prints and counts the results of all areas.
type report struct {
	mu          sync.Mutex
	out         io.Writer
	requests    map[string]int // compared, by area
	known       map[string]int // intended differences
	found       map[string]int // differences
	unconfirmed int            // differences that did not recur
}

func (r *report) line(s string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fmt.Fprintln(r.out, s)
}

func (r *report) count(a *area, s *session) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.requests[a.name] += s.requests
	for row, n := range s.known {
		r.known[row] += n
	}
}

// seen reports whether a difference with this key was already reported, and counts it if so.
func (r *report) seen(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.found[key] == 0 {
		return false
	}
	r.found[key]++
	return true
}

func (r *report) difference(a *area, seed uint64, d *difference, lines []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.found[d.key()]++
	fmt.Fprintf(r.out, "\nDIFFERENCE: area %s, seed %d, at %s\n", a.name, seed, d.key())
	r.printRun(lines, d)
}

// printRun prints the requests of a run and the difference that ended it. The caller holds r.mu.
func (r *report) printRun(lines []string, d *difference) {
	for _, line := range lines {
		fmt.Fprintln(r.out, "  |", line)
	}
	fmt.Fprint(r.out, d.print())
}

func (r *report) unconfirmedDifference(a *area, seed uint64, d *difference, lines []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unconfirmed++
	fmt.Fprintf(r.out, "\nonce only: area %s, seed %d, at %s\n", a.name, seed, d.key())
	r.printRun(lines, d)
}

func (r *report) print(areas []*area) {
	fmt.Fprintln(r.out)
	total := 0
	for _, a := range areas {
		fmt.Fprintf(r.out, "%-14s %6d requests compared\n", a.name, r.requests[a.name])
		total += r.requests[a.name]
	}
	for _, row := range slices.Sorted(maps.Keys(r.known)) {
		fmt.Fprintf(r.out, "on purpose: %s (%d)\n", row, r.known[row])
	}
	for _, key := range slices.Sorted(maps.Keys(r.found)) {
		fmt.Fprintf(r.out, "differs: %s (%d)\n", key, r.found[key])
	}
	fmt.Fprintf(r.out, "%d requests, %d differences, %d that didn't come again\n", total, len(r.found), r.unconfirmed)
}
