package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

var released = map[string]string{
	"go.mod": "module example.com/m\ngo 1.25\n",
	"api/api.go": `package api
import "example.com/m/internal/broker"
import "example.com/m/state"
var Current state.Group
type Call = broker.Request
func Observe(func(*Call)) {}`,
	"state/state.go": "package state\ntype Group struct { Secret int }",
	"internal/broker/types.go": `package broker
type Request struct { Client string; Stats Counters }
func (*Request) Topics() []string { return nil }
type Counters struct { Bytes int64 }
type Unexposed struct { Secret int }`,
}

// writeModule writes the released module with text replaced in its paths and contents.
func writeModule(t *testing.T, replacements ...string) string {
	t.Helper()
	r, files, dir := strings.NewReplacer(replacements...), fstest.MapFS{}, t.TempDir()
	for path, text := range released {
		files[r.Replace(path)] = &fstest.MapFile{Data: []byte(r.Replace(text))}
	}
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestIncompatibleChanges(t *testing.T) {
	before := writeModule(t)
	for _, tt := range []struct {
		name         string
		replacements []string
		want         string // empty for a compatible change
	}{
		{"type moved and renamed", []string{"broker", "faults", "Request", "Exchange"}, ""},
		{"unexposed field removed", []string{"Unexposed struct { Secret int }", "Unexposed struct{}"}, ""},
		{"public type became an alias", []string{"type Group struct { Secret int }",
			`import "example.com/m/internal/broker"; type Group = broker.Unexposed`}, ""},
		{"field added", []string{"Bytes int64", "Bytes, Records int64"}, ""},
		{"type moved and field removed", []string{"broker", "faults", "Client string;", ""}, "Client: removed"},
		{"method removed", []string{"Topics", "topics"}, "Topics"},
		{"nested field changed", []string{"int64", "int32"}, "Bytes: changed"},
		{"function removed", []string{"Observe", "Watch"}, "Observe: removed"},
		{"package removed", []string{"api", "other"}, "package removed"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			changes, err := incompatibleChanges(before, writeModule(t, tt.replacements...))
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(changes, "\n"); !strings.Contains(got, tt.want) || (got == "") != (tt.want == "") {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
