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
	return writeFiles(t, released, replacements...)
}

func writeFiles(t *testing.T, module map[string]string, replacements ...string) string {
	t.Helper()
	r, files, dir := strings.NewReplacer(replacements...), fstest.MapFS{}, t.TempDir()
	for path, text := range module {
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
			checkChanges(t, before, writeModule(t, tt.replacements...), tt.want)
		})
	}
}

func TestPackageOfOnlyTestsMayBeRemoved(t *testing.T) {
	api := "package api\nfunc Start() {}"
	oldDir := writeFiles(t, map[string]string{
		"go.mod": "module example.com/m\ngo 1.26", "api/api.go": api, "checks/checks_test.go": "package checks",
	})
	checkChanges(t, oldDir, writeFiles(t, map[string]string{"go.mod": "module example.com/m\ngo 1.26", "api/api.go": api}), "")
}

// checkChanges checks that the report contains want, or is empty if want is.
func checkChanges(t *testing.T, oldDir, newDir, want string, only ...string) {
	t.Helper()
	changes, err := incompatibleChanges(oldDir, newDir, only)
	if err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(changes, "\n"); !strings.Contains(got, want) || (got == "") != (want == "") {
		t.Errorf("got %q, want %q", got, want)
	}
}

const dataTypes = `
type Kind string
const Joined Kind = "joined"
type Event struct { Kind Kind; Epoch int32 }
func (Event) Describe() string { return "" }
type Source interface { Next() Event }`

var beforeMove = map[string]string{
	"go.mod": "module example.com/m\ngo 1.25\n",
	"api/api.go": `package api
import "example.com/m/groups"
type Event = groups.Event
func Await(groups.Kind) Event { return Event{} }`,
	"groups/groups.go": "package groups\nfunc Publish(Source) {}" + dataTypes,
	"util/util.go":     "package util",
}

// afterMove has the data types in the new public package model.
var afterMove = map[string]string{
	"go.mod":     beforeMove["go.mod"],
	"api/api.go": beforeMove["api/api.go"],
	"groups/groups.go": `package groups
import "example.com/m/model"
func Publish(Source) {}
type Kind = model.Kind
const Joined = model.Joined
type Event = model.Event
type Source = model.Source`,
	"model/types.go": "package model" + dataTypes,
	"util/util.go":   beforeMove["util/util.go"],
}

func TestMoveToPublicPackage(t *testing.T) {
	before := writeFiles(t, beforeMove)
	for _, tt := range []struct {
		name         string
		replacements []string
		want         string // empty for a compatible change
	}{
		{"to a new package", nil, ""},
		{"to a released package", []string{"model", "util"}, ""},
		{"field added", []string{"Epoch int32", "Epoch, Offset int32"}, ""},
		{"field removed", []string{"; Epoch int32", ""}, "groups: Event.Epoch: removed"},
		{"field changed", []string{"int32", "int64"}, "groups: Event.Epoch: changed"},
		{"method removed", []string{"Describe", "describe"}, "groups: Event.Describe: removed"},
		{"comparability lost", []string{"Epoch int32", "Epoch int32; cache []byte"}, "groups: Event: old is comparable"},
		{"interface method added", []string{"Next() Event", "Next() Event; Close()"}, "Source.Close: added"},
		{"constant changed", []string{`"joined"`, `"left"`}, "groups: Joined: value changed"},
		{"constant lost its type", []string{"Joined Kind =", "Joined ="}, "groups: Joined: changed"},
		{"alias removed", []string{"type Source = model.Source", "", "Publish(Source)", "Publish(model.Source)"}, "groups: Source: removed"},
		{"alias replaced by a distinct type", []string{"type Kind = model.Kind", "type Kind model.Kind"}, "groups: Event.Kind: changed"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			checkChanges(t, before, writeFiles(t, afterMove, tt.replacements...), tt.want)
		})
	}
	t.Run("after the move was released", func(t *testing.T) {
		before := writeFiles(t, afterMove)
		checkChanges(t, before, before, "")
		checkChanges(t, before, writeFiles(t, afterMove, "; Epoch int32", ""), "model: Event.Epoch: removed")
	})
}

func TestOnlyListedPackagesArePublic(t *testing.T) {
	before := writeFiles(t, afterMove)
	for _, tt := range []struct {
		name         string
		replacements []string
		want         string // empty for a compatible change
	}{
		{"unlisted package removed", []string{"util", "other"}, ""},
		{"name without the prefix removed", []string{"Publish", "publish"}, ""},
		{"unexposed type changed", []string{"Next() Event", "Next() Event; Close()"}, ""},
		{"listed package changed", []string{"Await", "await"}, "api: Await: removed"},
		{"exposed field removed", []string{"; Epoch int32", ""}, "Epoch: removed"},
		{"name with the prefix removed", []string{"const Joined = model.Joined", ""}, "groups: Joined: removed"},
		{"alias with another prefix removed", []string{"type Kind = model.Kind", "", "groups.Kind", "any"}, "groups: Kind: removed"},
		{"name with the prefix changed", []string{`"joined"`, `"left"`}, "groups: Joined: value changed"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			checkChanges(t, before, writeFiles(t, afterMove, tt.replacements...), tt.want, "api", "groups.Join", "groups.Kind")
		})
	}
	if _, err := incompatibleChanges(before, before, []string{"api", "misspelled"}); err == nil {
		t.Error("a folder without a package is no error")
	}
}
