//go:build long

package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// Equal entries are interchangeable, so a set that lacks one is rejected at once, however many
// there are.
func TestSetsOfEqualEntriesAreCompared(t *testing.T) {
	t.Parallel()
	const n = 40
	var want, got []any
	for i := range n {
		o := tree.NewObject()
		o.Set("ErrorCode", json.Number("0"))
		want = append(want, o)
		if i < n-1 {
			got = append(got, o)
		}
	}
	other := tree.NewObject()
	other.Set("ErrorCode", json.Number("3"))
	got = append(got, other)

	_, err := new(tree.Rules).Match(want, got, &tree.Bindings{Values: map[string]string{}}, "Partitions")
	if err == nil || !strings.Contains(err.String(), "want 0, got 3") {
		t.Fatalf("got %v", err)
	}
	want[n/2] = other
	if _, err := new(tree.Rules).Match(want, got, &tree.Bindings{Values: map[string]string{}}, "Partitions"); err != nil {
		t.Fatal(err)
	}
}

// A placeholder binds to the entry that lets the rest match, at any position.
func TestPlaceholdersInSetsAreTriedInTurn(t *testing.T) {
	t.Parallel()
	got := []any{"a", "b", "c"}
	e, err := new(tree.Rules).Match([]any{"$x", "a", "$y"}, got, &tree.Bindings{Values: map[string]string{"$y": "b"}}, "Members")
	if err != nil || e.Values["$x"] != "c" {
		t.Fatalf("got %v, %v", e, err)
	}
}
