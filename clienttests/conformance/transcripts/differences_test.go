//go:build long

package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

func TestDifferingFields(t *testing.T) {
	for _, tc := range []struct{ name, want, got, fields string }{
		{"equal sets", `{"A": [1, 2]}`, `{"A": [2, 1]}`, ``},
		{"every field", `{"A": 1, "B": 2, "C": [1]}`, `{"A": 3, "B": 2, "C": [1, 2]}`, `A=3 C=[1,2]`},
		{"null", `{"A": null}`, `{"A": {"B": 1}}`, `A={B:1}`},
		{"error", `{"ErrorCode": 0, "A": 1}`, `{"ErrorCode": 25, "A": 0}`, `ErrorCode=25`},
		{
			"entries pair by identifier",
			`{"M": [{"MemberID": "a", "E": 1, "F": 1}, {"MemberID": "b", "E": 2, "F": 2}]}`,
			`{"M": [{"MemberID": "b", "E": 1, "F": 1}, {"MemberID": "a", "E": 1, "F": 3}]}`,
			`M[0].F=3 M[1].E=1 M[1].F=1`,
		},
		{"placeholder", `{"A": "$id", "B": 1, "C": 2}`, `{"A": "x", "B": 1, "C": "x"}`, `C="$id"`},
	} {
		t.Run(tc.name, func(t *testing.T) {
			want, err := tree.Parse([]byte(tc.want))
			require.NoError(t, err)
			got, err := tree.Parse([]byte(tc.got))
			require.NoError(t, err)
			e := &tree.Bindings{Values: map[string]string{}}
			assert.Equal(t, tc.fields, strings.Join(differingFields(e, want, got, tree.AsSets, ""), " "))
		})
	}
}

func TestNumberSteps(t *testing.T) {
	assert.Equal(t, []string{"2 a", "4-5 a", "6 b"}, numberSteps([]string{"", "a", "", "a", "a", "b"}))
}

func TestParseDifferences(t *testing.T) {
	steps, err := parseDifferences("# why\n[Cause]\nlog/a\n  # why\n  1 A=1\n  2 B=2\n\nlog/b\n  3 C=3\n", false)
	require.NoError(t, err)
	assert.Equal(t, knownDifferences{"log/a": {"1 A=1", "2 B=2"}, "log/b": {"3 C=3"}}, steps)

	for text, want := range map[string]string{
		"log/a\n  1 A=1":                          "must follow a cause",
		"[Cause]\n  1 A=1":                        "must follow a scenario",
		"[Cause]\nlog/a":                          "has no steps",
		"[Cause]\nlog/a\n  1 A=1\nlog/a\n  2 B=2": "listed twice",
	} {
		_, err := parseDifferences(text, false)
		assert.ErrorContains(t, err, want)
	}
}

func TestReadDifferences(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "golden"), 0o755))
	for name, text := range map[string]string{
		"golden/a.json":       "",
		"golden/b.json":       "",
		"differences.txt":     "[Cause]\na\n  1 A=1\n" + inMemoryCause + "\nb\n  2 B=2",
		"default-timings.txt": "[Cause]\nc\n  3 C=3",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	known, err := readDifferences(dir, false, false)
	require.NoError(t, err)
	assert.Equal(t, knownDifferences{"a": {"1 A=1"}, "b": {"2 B=2"}}, known)

	known, err = readDifferences(dir, false, true)
	require.NoError(t, err)
	assert.Equal(t, knownDifferences{"a": {"1 A=1"}}, known, "over TCP")

	_, err = readDifferences(dir, true, false)
	assert.EqualError(t, err, "default-timings.txt lists c, which does not exist")
}

func TestCheckAcceptsOnlyTheListedDifferences(t *testing.T) {
	known := knownDifferences{"a": {"2 A=1"}}
	at := func(step int, summary string) difference { return difference{step, summary, errors.New("detail")} }
	assert.NoError(t, known.check("a", []difference{at(2, "A=1")}))
	assert.NoError(t, known.check("b", nil))
	assert.ErrorContains(t, known.check("a", nil), "listed, but did not occur: 2 A=1")
	assert.ErrorContains(t, known.check("a", []difference{at(2, "A=2")}), "not listed: 2 A=2")
	assert.ErrorContains(t, known.check("a", []difference{at(2, "A=1"), at(5, "B=1")}), "not listed: 5 B=1")
	assert.ErrorContains(t, known.check("b", []difference{at(2, "A=1")}), "not listed: 2 A=1\n  detail")
}
