package designrules

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/fakekafka/fakekafka"

// rulePackages decide by their arguments alone: the time, the randomness and
// the topics are handed in. That makes a replay equal to the live run.
var rulePackages = []string{"partitionlog", "fetchsession", "groups", "assignors", "transactions", "sharepartition", "internal/kafka/clientprofile", "internal/evidence/ownership", "internal/timerheap", "internal/kafka/topicregex", "internal/lockstep"}

// bannedImports have no place in a rule package.
var bannedImports = map[string]string{
	"net":                           "sockets belong to internal/broker",
	"sync":                          "the broker decides who calls when; a rule package has no second goroutine",
	module + "/internal/concurrent": "a rule package has no second goroutine",
	"os":                            "a rule reads nothing but its arguments",
	"syscall":                       "a rule reads nothing but its arguments",
	"log":                           "what happened leaves as an event",
	"math/rand":                     "randomness is handed in as a *rand.Rand of math/rand/v2",
	"crypto/rand":                   "randomness is handed in as a *rand.Rand of math/rand/v2",
}

// bannedNames are the parts of an allowed package that read the clock, wait,
// or draw from a global source.
var bannedNames = map[string]func(name string) bool{
	"time": func(name string) bool {
		return slices.Contains([]string{"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTimer", "NewTicker"}, name)
	},
	"math/rand/v2": func(name string) bool {
		return !strings.HasPrefix(name, "New") && !slices.Contains([]string{"Rand", "Source", "PCG", "ChaCha8", "Zipf"}, name)
	},
}

// exceptions are findings that stay, each with its reason: "file: finding".
// One that no longer occurs fails the test.
var exceptions = map[string]string{}

// everywhere lists the packages that import none of ours and that the rows of mayImport omit.
var everywhere = []string{"internal/concurrent", "internal/sorted", "internal/text/audience"}

// layers lists the folders of internal from the bottom up. None imports a later one.
var layers = []string{"run", "kafka", "text", "security", "evidence", "broker", "check", "core", "search", "testkit"}

// layerOf returns a package's index in layers, or -1.
func layerOf(pkg string) int {
	return slices.IndexFunc(layers, func(l string) bool { return within(pkg, "internal/"+l) })
}

// mayImport lists for a package of the module which others it may import; the
// packages below each name count too. It is the diagram of ARCHITECTURE.md, so
// what a package may import and doesn't fails the test as well.
var mayImport = map[string][]string{
	"web":                         {"fakekafka", "groups", "internal/broker/memguard", "internal/core", "internal/kafka/partitioner", "internal/schemas", "internal/security/httpguard", "internal/text/jsonl", "internal/text/textfile"}, // it imports no package of the broker
	"fakekafka":                   {"assignors", "fetchsession", "groups", "internal/backend", "internal/broker", "internal/check/diagnose", "internal/check/progress", "internal/check/symptom", "internal/check/timeline", "internal/core", "internal/evidence/ledger", "internal/evidence/ownership", "internal/kafka/listener", "internal/kafka/release", "internal/kafka/wire", "internal/match", "internal/run/bubble", "internal/run/memnet", "internal/run/supervisor", "internal/schemas", "internal/security/acl", "internal/security/authn", "internal/security/certs", "internal/security/jaas", "internal/text/display", "internal/text/jsonl", "internal/text/textfmt", "partitionlog", "sharepartition"},
	"internal/backend":            {"groups", "internal/broker", "internal/match", "internal/kafka/wire", "partitionlog"},
	"internal/check/diagnose":     {"groups", "internal/broker", "internal/text/display", "internal/text/textfmt", "internal/check/timeline", "internal/kafka/wire"},
	"internal/check/symptom":      {},
	"internal/check/timeline":     {"groups", "internal/broker", "internal/text/display", "internal/text/textfmt"},
	"internal/adaptertest":        {"fakekafka"},
	"internal/clusterspec":        {"fakekafka", "internal/core", "internal/kafka/config", "internal/kafka/listener", "internal/kafka/release", "internal/security/authn", "internal/security/certs", "internal/text/textfmt"},
	"internal/containerhooks":     {"fakekafka", "internal/broker", "internal/core", "internal/kafka/release"},
	"internal/kfakehooks":         {"fakekafka", "internal/core", "internal/security/authn"},
	"external":                    {"fakekafka", "internal/core", "internal/run/bubble"},
	"explore":                     {"fakekafka", "internal/search"},
	"internal/search":             {"fakekafka", "internal/run/bubble", "internal/text/textfmt"}, // searchImports has the rows of the packages below it
	"internal/run/bubble":         {},
	"internal/run/supervisor":     {},
	"internal/security/keystore":  {},
	"internal/kafka/partitioner":  {},
	"internal/text/textfmt":       {},
	"internal/text/audience":      {},
	"internal/text/jsonl":         {"internal/schemas", "internal/text/textfile", "partitionlog"},
	"internal/match":              {"internal/schemas", "internal/text/textfmt", "partitionlog"},
	"internal/broker":             {"assignors", "groups", "internal/security/authn", "internal/kafka/config", "internal/text/display", "internal/kafka/listener", "internal/kafka/release", "internal/security/sasl", "internal/kafka/wire"},
	"internal/concurrent":         {},
	"internal/core":               {"groups", "internal/backend", "internal/broker", "internal/kafka/listener", "internal/kafka/partitioner", "internal/kafka/wire", "internal/run/bubble", "internal/run/memnet", "internal/schemas", "internal/text/jsonl", "partitionlog"},
	"internal/security/jaas":      {},
	"internal/text/textfile":      {},
	"internal/text/properties":    {},
	"internal/testkit/binary":     {},
	"internal/testkit/faketb":     {},
	"internal/testkit/long":       {},
	"internal/sorted":             {},
	"internal/timerheap":          {},
	"internal/kafka/topicregex":   {},
	"internal/text/display":       {"groups", "internal/kafka/config"},
	"internal/kafka/config":       {"internal/kafka/wire", "internal/kafka/javatext", "internal/kafka/release"}, // an unknown setting has an error code; operations in the order of a map
	"internal/kafka/dockerimage":  {"internal/kafka/config", "internal/kafka/release"},
	"internal/kafka/wire":         {"internal/kafka/javatext"},
	"internal/kafka/errcode":      {},
	"internal/kafka/javatext":     {},
	"internal/testkit/rawclient":  {}, // for tests
	"internal/kafka/records":      {},
	"internal/run/memnet":         {},
	"internal/security/authn":     {"internal/kafka/listener", "internal/kafka/release", "internal/security/certs", "internal/security/jaas", "internal/security/sasl"},
	"internal/security/acl":       {"internal/text/textfmt"},
	"internal/security/certs":     {"internal/run/bubble"},
	"internal/kafka/listener":     {},
	"internal/security/sasl":      {"internal/kafka/release", "internal/kafka/wire", "internal/text/textfile"},
	"internal/kafka/release":      {"internal/kafka/wire"},
	"internal/broker/memguard":    {"internal/text/textfmt"},
	"internal/broker/datadir":     {"internal/kafka/records", "internal/text/textfmt", "partitionlog", "transactions"},
	"internal/evidence/ledger":    {"groups", "internal/evidence/ownership", "partitionlog"},
	"internal/evidence/ownership": {"assignors", "groups"},
	"internal/check/progress":     {"groups", "internal/backend", "internal/broker", "internal/check/diagnose", "internal/text/display", "internal/evidence/ledger", "internal/evidence/ownership", "internal/text/textfmt", "internal/kafka/topicregex", "transactions"},
	"groups":                      {"assignors", "internal/kafka/errcode", "internal/kafka/records", "internal/timerheap"}, // groupsImports has the rows of the packages below it
	"transactions":                {"internal/kafka/errcode"},
	"sharepartition":              {"partitionlog"},
	"fetchsession":                {"internal/kafka/errcode"},
	"partitionlog":                {"internal/kafka/errcode", "internal/kafka/javatext"}, // a batch that is written anew
	"assignors":                   {"internal/text/textfmt"},

	// The schema registry and its languages.
	"schemaregistry":                     {"fakekafka", "internal/core", "internal/schemas", "internal/security/httpguard", "partitionlog"},
	"schemaregistry/internal/rest":       {"internal/schemas", "schemaregistry/internal/store"},
	"schemaregistry/internal/files":      {"internal/schemas", "internal/text/textfile", "schemaregistry/internal/format", "schemaregistry/internal/store"},
	"schemaregistry/internal/store":      {"internal/schemas", "partitionlog", "schemaregistry/internal/format"},
	"internal/schemas":                   {"partitionlog"},
	"internal/security/httpguard":        {},
	"schemaregistry/internal/format":     {},
	"schemaregistry/internal/formattest": {"schemaregistry/internal/format"}, // for tests
	"schemaregistry/internal/protobuf":   {"schemaregistry/internal/format", "schemaregistry/internal/jsontree"},
	"schemaregistry/internal/jsontree":   {"internal/text/textfile", "schemaregistry/internal/format"},
	"schemaregistry/internal/compare":    {"schemaregistry/internal/format", "schemaregistry/internal/jsontree"},
	"schemaregistry/internal/avro":       {"schemaregistry/internal/compare", "schemaregistry/internal/format", "schemaregistry/internal/jsontree"},
	"schemaregistry/internal/jsonschema": {"schemaregistry/internal/compare", "schemaregistry/internal/format", "schemaregistry/internal/jsontree"},

	// Packages of the command. Each imports only those listed before it.
	"cmd/fakekafka/internal/script":     {"internal/text/textfile"},
	"cmd/fakekafka/internal/relay":      {},
	"cmd/fakekafka/internal/settings":   {"internal/clusterspec", "internal/kafka/config", "internal/kafka/dockerimage", "internal/kafka/listener", "internal/kafka/release", "internal/security/authn", "internal/security/certs", "internal/security/jaas", "internal/security/keystore", "internal/security/sasl", "internal/text/properties", "internal/text/textfile"},
	"cmd/fakekafka/internal/compose":    {"cmd/fakekafka/internal/script", "cmd/fakekafka/internal/settings", "internal/clusterspec", "internal/kafka/config", "internal/kafka/dockerimage", "internal/kafka/listener", "internal/kafka/release", "internal/security/authn", "internal/security/sasl", "internal/text/textfile"},
	"cmd/fakekafka/internal/console":    {"fakekafka", "groups", "internal/check/timeline", "internal/text/display"},
	"cmd/fakekafka/internal/load":       {"fakekafka", "internal/broker/datadir", "internal/broker/memguard", "internal/clusterspec", "internal/core", "internal/kafka/partitioner", "internal/schemas", "internal/text/jsonl"},
	"cmd/fakekafka/internal/server":     {"cmd/fakekafka/internal/console", "cmd/fakekafka/internal/load", "fakekafka", "internal/clusterspec", "internal/core", "internal/kafka/listener", "internal/text/textfmt", "schemaregistry", "web"},
	"cmd/fakekafka/internal/cmdline":    {"cmd/fakekafka/internal/compose", "cmd/fakekafka/internal/load", "cmd/fakekafka/internal/server", "cmd/fakekafka/internal/settings", "fakekafka", "internal/broker/memguard", "internal/clusterspec", "internal/kafka/listener", "internal/security/authn", "internal/security/keystore", "internal/security/sasl", "internal/text/jsonl", "internal/text/textfile", "internal/text/textfmt"},
	"cmd/fakekafka/internal/explorer":   {"external", "fakekafka", "internal/check/symptom", "internal/core", "internal/schemas", "internal/search", "internal/text/display", "internal/text/textfmt"},
	"cmd/fakekafka/internal/recordcmd":  {"internal/kafka/partitioner", "internal/security/httpguard", "internal/text/display", "internal/text/jsonl", "internal/text/textfile", "internal/text/textfmt"},
	"cmd/fakekafka/internal/repaircmd":  {"internal/broker/datadir", "internal/text/display"},
	"cmd/fakekafka/internal/servecmd":   {"cmd/fakekafka/internal/cmdline", "cmd/fakekafka/internal/compose", "cmd/fakekafka/internal/console", "cmd/fakekafka/internal/relay", "cmd/fakekafka/internal/server", "fakekafka", "internal/clusterspec", "internal/core", "internal/kafka/listener", "internal/schemas", "internal/text/display"},
	"cmd/fakekafka/internal/explorecmd": {"cmd/fakekafka/internal/cmdline", "cmd/fakekafka/internal/console", "cmd/fakekafka/internal/explorer", "cmd/fakekafka/internal/server", "fakekafka", "internal/clusterspec", "internal/core", "internal/search", "internal/text/textfmt"},
	"cmd/fakekafka":                     {},

	// The components of a broker. Each imports only those listed before it, and none the root.
	"internal/broker/eventloop":    {"internal/timerheap", "partitionlog"},
	"internal/kafka/clientprofile": {},
	"internal/lockstep":            {},
	"internal/broker/fetchcap":     {},
	"internal/broker/protocol":     {"groups", "internal/kafka/wire"},
	"internal/broker/journal":      {"groups", "internal/broker/eventloop", "internal/broker/protocol", "internal/text/display", "internal/kafka/wire"},
	"internal/broker/metadata":     {"assignors", "groups", "internal/broker/memguard", "internal/broker/eventloop", "internal/broker/journal", "internal/broker/protocol", "internal/run/bubble", "internal/kafka/config", "internal/broker/datadir", "internal/text/display", "internal/evidence/ledger", "internal/kafka/wire", "partitionlog"},
	"internal/broker/transport":    {"internal/broker/memguard", "internal/security/authn", "internal/broker/eventloop", "internal/broker/journal", "internal/broker/metadata", "internal/broker/protocol", "internal/kafka/listener", "internal/run/memnet", "internal/kafka/release", "internal/security/sasl", "internal/kafka/wire"},
	"internal/broker/security":     {"internal/security/authn", "internal/broker/eventloop", "internal/broker/protocol", "internal/broker/transport", "internal/kafka/listener", "internal/security/sasl", "internal/kafka/wire"},
	"internal/broker/authz":        {"groups", "internal/security/acl", "internal/broker/eventloop", "internal/broker/journal", "internal/broker/metadata", "internal/broker/protocol", "internal/broker/transport", "internal/text/display", "internal/kafka/wire", "partitionlog"},
	"internal/broker/quota":        {"internal/broker/eventloop", "internal/broker/metadata", "internal/broker/protocol", "internal/broker/transport", "internal/kafka/wire"},
	"internal/broker/coordinator":  {"assignors", "groups", "internal/lockstep", "internal/broker/eventloop", "internal/broker/journal", "internal/broker/metadata", "internal/broker/protocol", "internal/broker/transport", "internal/kafka/clientprofile", "internal/kafka/config", "internal/text/display", "internal/kafka/javatext", "internal/evidence/ledger", "internal/evidence/ownership", "internal/kafka/wire", "partitionlog", "transactions"},
	"internal/broker/dataplane":    {"fetchsession", "groups", "internal/broker/eventloop", "internal/broker/fetchcap", "internal/broker/journal", "internal/broker/metadata", "internal/broker/protocol", "internal/broker/transport", "internal/kafka/clientprofile", "internal/evidence/ledger", "internal/kafka/wire", "partitionlog", "transactions"},
	"internal/broker/share":        {"groups", "internal/broker/coordinator", "internal/broker/eventloop", "internal/broker/fetchcap", "internal/broker/journal", "internal/broker/metadata", "internal/broker/protocol", "internal/broker/transport", "internal/kafka/config", "internal/evidence/ledger", "internal/kafka/records", "internal/text/textfmt", "internal/kafka/wire", "partitionlog", "sharepartition"},
	"internal/broker/admin":        {"internal/broker/eventloop", "internal/broker/journal", "internal/broker/metadata", "internal/broker/protocol", "internal/broker/quota", "internal/broker/transport", "internal/kafka/config", "internal/kafka/release", "internal/kafka/wire"},
	"internal/broker/persist":      {"internal/security/acl", "internal/broker/coordinator", "internal/broker/eventloop", "internal/broker/metadata", "internal/broker/protocol", "internal/broker/quota", "internal/broker/security", "internal/broker/transport", "internal/security/certs", "internal/broker/datadir", "internal/security/sasl", "internal/kafka/wire"},
	"internal/broker/fault":        {"groups", "internal/broker/eventloop", "internal/broker/journal", "internal/broker/metadata", "internal/broker/protocol", "internal/broker/transport", "internal/kafka/clientprofile", "internal/run/bubble", "internal/text/display", "internal/kafka/wire"},
	"internal/broker/process":      {"groups", "internal/broker/coordinator", "internal/broker/eventloop", "internal/broker/fault", "internal/broker/protocol", "internal/broker/share", "internal/broker/transport", "internal/kafka/wire", "transactions"},
	"internal/broker/scripted":     {"assignors", "groups", "internal/broker/coordinator", "internal/broker/eventloop", "internal/broker/journal", "internal/broker/metadata", "internal/broker/protocol", "internal/broker/transport", "internal/kafka/wire"},

	// Only tests import this package.
	"internal/broker/brokertest": {"internal/broker", "internal/testkit/rawclient", "internal/kafka/wire", "partitionlog"},
}

type sources struct {
	fset  *token.FileSet
	files map[string][]*ast.File // by folder, tests left out
}

func read(t *testing.T, root string) sources {
	s := sources{token.NewFileSet(), map[string][]*ast.File{}}
	err := fs.WalkDir(os.DirFS(root), ".", func(p string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && p != ".":
			if _, err := os.Stat(filepath.Join(root, p, "go.mod")); err == nil || strings.HasPrefix(e.Name(), ".") || e.Name() == "testdata" {
				return fs.SkipDir
			}
		case strings.HasSuffix(p, ".go") && !strings.HasSuffix(p, "_test.go"):
			src, err := os.ReadFile(filepath.Join(root, p))
			if err != nil {
				return err
			}
			f, err := parser.ParseFile(s.fset, p, src, 0)
			if err != nil {
				return err
			}
			s.files[path.Dir(p)] = append(s.files[path.Dir(p)], f)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// within says whether a path is the package, or below it.
func within(p, pkg string) bool { return p == pkg || strings.HasPrefix(p, pkg+"/") }

func TestRulePackagesArePure(t *testing.T) {
	s := read(t, filepath.Join("..", ".."))
	used := map[string]bool{}
	for dir, files := range s.files {
		if !slices.ContainsFunc(rulePackages, func(p string) bool { return within(dir, p) }) {
			continue
		}
		for _, f := range impurities(s.fset, files) {
			key := f.file + ": " + f.what
			if exceptions[key] != "" {
				used[key] = true
				continue
			}
			t.Errorf("%s:%d: %s: %s", f.file, f.line, f.what, f.why)
		}
	}
	for key := range exceptions {
		if !used[key] {
			t.Errorf("the exception %q is not needed any more", key)
		}
	}
}

type finding struct {
	file      string
	line      int
	what, why string
}

// impurities lists what the files of one package use that a rule may not.
func impurities(fset *token.FileSet, files []*ast.File) (found []finding) {
	add := func(n ast.Node, what, why string) {
		p := fset.Position(n.Pos())
		found = append(found, finding{p.Filename, p.Line, what, why})
	}
	// Only names of this package need to be known, so imports stay unresolved.
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	conf := types.Config{Error: func(error) {}, Importer: noImports{}}
	pkg, _ := conf.Check("p", fset, files, info)

	for _, f := range files {
		names := map[string]string{}
		for _, imp := range f.Imports {
			p, _ := strconv.Unquote(imp.Path.Value)
			for banned, why := range bannedImports {
				if within(p, banned) && p != "math/rand/v2" {
					add(imp, "import of "+p, why)
				}
			}
			name := strings.TrimSuffix(p, "/v2")
			name = path.Base(name)
			if imp.Name != nil {
				name = imp.Name.Name
			}
			names[name] = p
		}
		global := func(e ast.Expr) (string, bool) {
			for {
				switch x := e.(type) {
				case *ast.IndexExpr:
					e = x.X
				case *ast.SelectorExpr:
					e = x.X
				case *ast.StarExpr:
					e = x.X
				case *ast.ParenExpr:
					e = x.X
				case *ast.Ident:
					v, ok := info.Uses[x].(*types.Var)
					return x.Name, ok && v.Parent() == pkg.Scope()
				default:
					return "", false
				}
			}
		}
		written := func(n ast.Node, e ast.Expr) {
			if name, ok := global(e); ok {
				add(n, "write to the global "+name, "state belongs to a value that the caller holds")
			}
		}
		inFunc := func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.GoStmt:
				add(n, "go statement", "a rule has no goroutine")
			case *ast.SelectorExpr:
				x, ok := n.X.(*ast.Ident)
				if !ok {
					break
				}
				_, isPkg := info.Uses[x].(*types.PkgName)
				isPkg = isPkg || info.Uses[x] == nil // the name of a package that was not loaded
				if banned := bannedNames[names[x.Name]]; isPkg && banned != nil && banned(n.Sel.Name) {
					add(n, x.Name+"."+n.Sel.Name, "time and randomness are arguments")
				}
			case *ast.AssignStmt:
				if n.Tok != token.DEFINE {
					for _, e := range n.Lhs {
						written(n, e)
					}
				}
			case *ast.IncDecStmt:
				written(n, n.X)
			case *ast.CallExpr:
				if fn, ok := n.Fun.(*ast.Ident); ok && (fn.Name == "delete" || fn.Name == "clear") && len(n.Args) > 0 {
					written(n, n.Args[0])
				}
			}
			return true
		}
		for _, d := range f.Decls {
			// init fills tables before anything runs.
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv == nil && fn.Name.Name == "init" {
				continue
			}
			ast.Inspect(d, inFunc)
		}
	}
	return found
}

type noImports struct{}

func (noImports) Import(path string) (*types.Package, error) {
	return nil, errors.New("not needed")
}

func TestImportsPointDown(t *testing.T) {
	imported := map[string]bool{} // "importer imported", by the names of mayImport
	for dir, files := range read(t, filepath.Join("..", "..")).files {
		var importer string
		var allowed []string
		known := false
		for pkg, a := range mayImport {
			if within(dir, pkg) && len(pkg) > len(importer) { // the most specific row applies
				importer, allowed, known = pkg, append(slices.Clone(a), pkg), true
			}
		}
		if !known || (importer == "internal/broker" || importer == "groups") && dir != importer { // each component needs a row
			if !within(dir, "tools") {
				t.Errorf("%s is in no row of mayImport: say what it may know", dir)
			}
			continue
		}
		for _, f := range files {
			for _, imp := range f.Imports {
				p, _ := strconv.Unquote(imp.Path.Value)
				p, ours := strings.CutPrefix(p, module+"/")
				if !ours || slices.Contains(everywhere, p) {
					continue
				}
				i := slices.IndexFunc(allowed, func(a string) bool { return within(p, a) })
				if i < 0 {
					t.Errorf("%s imports %s, which it may not know; it may know %s", dir, p, strings.Join(allowed, ", "))
					continue
				}
				imported[importer+" "+allowed[i]] = true
			}
		}
	}
	for importer, allowed := range mayImport {
		for _, pkg := range allowed {
			if layerOf(importer) >= 0 && layerOf(pkg) > layerOf(importer) && importer != "internal/broker/brokertest" {
				t.Errorf("%s may import %s, which is in a higher layer", importer, pkg)
			}
			if !imported[importer+" "+pkg] {
				t.Errorf("%s may import %s by mayImport, and doesn't: take it out there and in ARCHITECTURE.md", importer, pkg)
			}
		}
	}
}

// The linter itself must see what it is for.
func TestImpuritiesAreSeen(t *testing.T) {
	const src = `package p
import ("math/rand/v2"; "sync"; stdtime "time")
var table = map[string]int{}
var other int
func init() { table["filled"] = 1 }
func f(r *rand.Rand, time T) {
	var mu sync.Mutex
	_ = mu
	stdtime.Sleep(1)
	time.Now()
	_ = rand.IntN(3)
	_ = r.IntN(3)
	_ = rand.New(nil)
	go f(nil, time)
	table["x"] = 1
	other++
	delete(table, "x")
	table := map[string]int{}
	table["local"] = 1
}
type T struct{}
func (T) Now() {}
`
	fset := token.NewFileSet()
	f, err := parser.ParseFile(fset, "p.go", src, 0)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, x := range impurities(fset, []*ast.File{f}) {
		got = append(got, fmt.Sprintf("%d %s", x.line, x.what))
	}
	want := []string{
		"2 import of sync", "9 stdtime.Sleep", "11 rand.IntN", "14 go statement",
		"15 write to the global table", "16 write to the global other", "17 write to the global table",
	}
	if !slices.Equal(got, want) {
		t.Errorf("found\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}
