package designrules

import (
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A layer holds entries of one folder, separated by spaces. An entry is a package, or a whole tree
// if it ends in "/...". The longest entry that matches a package applies.
type layer struct{ folder, entries string }

// layers orders the root module from the bottom up. A package imports only from earlier layers and
// from its own entry, so the entries of one layer are independent of each other.
var layers = []layer{
	{"internal/collections", "concurrent sorted timerheap"},
	{"internal", "broker/groupcontrol kafka/... run/... text/..."},
	{"internal", "run/supervisor security/..."},

	// Kafka's rules, as state machines.
	{"", "assignors fetchsession internal/kafka/transactions partitionlog"},
	{"", "groups/model sharepartition"},
	{"internal", "kafka/groupstate"},
	{"groups/internal", "effects javaorder names subscription"},
	{"groups/internal", "membership offsetstore shortcut"},
	{"groups/internal", "directory"},
	{"groups/internal", "control"},
	{"groups/internal", "classic consumer/... offsets roster"},
	{"groups/internal", "share/... streams"},
	{"groups/internal", "migration"},
	{"", "groups"},

	// Schemas, and what the broker records and prints.
	{"internal", "core/schemas evidence/... text/display"},
	{"internal", "check/match text/jsonl"},
	{"schemaregistry/internal", "format"},
	{"schemaregistry/internal", "jsontree store"},
	{"schemaregistry/internal", "compare files rest"},
	{"schemaregistry/internal", "avro jsonschema protobuf"},

	// The broker's components, and then the package that wires them.
	{"internal/broker", "datadir eventloop fetchcap members memguard protocol"},
	{"internal/broker", "datadir/repair journal"},
	{"internal/broker", "metadata"},
	{"internal/broker", "transport"},
	{"internal/broker", "authz coordinator dataplane fault quota security"},
	{"internal/broker", "admin persist scripted share"},
	{"internal/broker", "process"},
	{"internal", "broker"},

	// The Go API.
	{"internal", "core/backend"},
	{"internal", "check/..."},
	{"internal", "core"},
	{"internal", "check/wait"},
	{"", "fakekafka"},

	// What is built on the Go API. The registry and package web come late, so that only the command
	// compiles the schema libraries and the HTTP API.
	{"internal", "core/clusterspec page/chart page/cursor"},
	{"internal", "page"},
	{"internal/search", "decode guests promise schedule"},
	{"internal/search", "plan report"},
	{"internal/search", "capture"},
	{"", "external/..."},
	{"internal/search", "inject"},
	{"internal/search", "cause judge"},
	{"internal", "search"},
	{"servicetest/internal", "growth plan verdict"},
	{"servicetest/internal", "report"},
	{"servicetest/internal", "traffic"},
	{"", "explore schemaregistry servicetest web/..."},

	// The command.
	{"cmd/fakekafka/internal", "program subjects"},
	{"cmd/fakekafka/internal", "console explorer load relay script settings"},
	{"cmd/fakekafka/internal", "compose server"},
	{"cmd/fakekafka/internal", "cmdline"},
	{"cmd/fakekafka/internal", "clientcmd explorecmd repaircmd servecmd"},
	{"cmd", "fakekafka"},

	// Only tests and CI use these.
	{"internal", "testkit/..."},
	{"", "groups/internal/grouptest internal/broker/brokertest schemaregistry/internal/formattest"},
	{"", "tools/..."},
}

// A restriction keeps the packages in from away from a lower folder, which an order cannot express.
// Every name includes the packages below it.
type restriction struct {
	from   []string
	folder string
	except []string
	why    string
}

var restrictions = []restriction{{
	from:   rulePackages,
	folder: "internal",
	except: append([]string{
		"internal/kafka/errcode", "internal/kafka/javatext", "internal/kafka/records",
		"internal/kafka/wire", "internal/collections/sorted", "internal/text/display",
		"internal/text/textfmt",
	}, rulePackages...),
	why: "a state machine uses only other state machines, constant tables and pure functions",
}, {
	from:   []string{"cmd", "explore", "external", "internal/page/chart", "internal/search", "schemaregistry", "web"},
	folder: "internal/broker",
	except: []string{"internal/broker/datadir", "internal/broker/memguard"},
	why:    "it must reach a running broker through package fakekafka or internal/core",
}}

func TestImportsPointDown(t *testing.T) {
	imports := map[string][]string{}
	for dir, files := range read(t, filepath.Join("..", "..")).files {
		var ours []string
		for _, f := range files {
			for _, imp := range f.Imports {
				if p, ok := strings.CutPrefix(strings.Trim(imp.Path.Value, `"`), module+"/"); ok {
					ours = append(ours, p)
				}
			}
		}
		imports[dir] = ours
	}
	for _, v := range layerViolations(layers, restrictions, imports) {
		t.Error(v)
	}
}

// layerViolations checks the imports of each package, and returns sorted messages.
func layerViolations(layers []layer, restrictions []restriction, imports map[string][]string) []string {
	found := map[string]bool{}
	report := func(format string, args ...any) { found[fmt.Sprintf(format, args...)] = true }

	level := map[string]int{}
	for i, l := range layers {
		for name := range strings.FieldsSeq(l.entries) {
			entry := path.Join(l.folder, name)
			if _, ok := level[entry]; ok {
				report("the entry %s is listed twice", entry)
			}
			level[entry] = i
		}
	}
	entryOf := func(pkg string) string {
		if _, ok := level[pkg]; ok {
			return pkg
		}
		for ; pkg != "."; pkg = path.Dir(pkg) {
			if _, ok := level[pkg+"/..."]; ok {
				return pkg + "/..."
			}
		}
		return ""
	}

	unused := maps.Clone(level)
	for pkg, imported := range imports {
		own := entryOf(pkg)
		if own == "" {
			report("%s is in no layer", pkg)
			continue
		}
		delete(unused, own)
		for _, p := range imported {
			if other := entryOf(p); other != own && level[other] >= level[own] {
				report("%s imports %s, which is not in an earlier layer", pkg, p)
			}
			for _, r := range restrictions {
				if withinAny(pkg, r.from) && within(p, r.folder) && !withinAny(p, r.except) {
					report("%s imports %s, but %s", pkg, p, r.why)
				}
			}
		}
	}
	for entry := range unused {
		report("the entry %s names no package", entry)
	}
	return slices.Sorted(maps.Keys(found))
}

func TestLayerViolationsAreSeen(t *testing.T) {
	got := layerViolations(
		[]layer{{"low", "a a b/... gone"}, {"", "mid"}, {"", "low/b/late top"}},
		[]restriction{{from: []string{"top"}, folder: "low", except: []string{"low/b"}, why: "why"}},
		map[string][]string{
			"low/a":      {"low/b", "mid"},
			"low/b":      {"low/b/inner", "low/b/late"},
			"low/b/late": {"mid"},
			"mid":        {"low/a", "low/b/inner"},
			"mid/new":    nil,
			"top":        {"low/a", "low/b/inner", "mid"},
		})
	require.Equal(t, []string{
		"low/a imports low/b, which is not in an earlier layer",
		"low/a imports mid, which is not in an earlier layer",
		"low/b imports low/b/late, which is not in an earlier layer",
		"mid/new is in no layer",
		"the entry low/a is listed twice",
		"the entry low/gone names no package",
		"top imports low/a, but why",
	}, got)
}
