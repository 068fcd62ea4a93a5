// Package docs checks README.md and docs: their links resolve, their Go code compiles, and each
// of their tests passes as written and fails when its subject is broken. A new block that waits or
// asserts needs an entry in examples_test.go.
package docs

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// What a snippet may take for granted.
const around = `package p

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"log/slog"
	"net/http"
	"os/exec"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/IBM/sarama"
	kafka "github.com/segmentio/kafka-go"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/realkafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/schemaregistry"
	"github.com/fakekafka/fakekafka/web"
)

var p *fakekafka.Process
var connector driver.Connector

func sendMail(to string) error
func startWorker(k *fakekafka.Cluster, name string, env ...string) *fakekafka.App
func runWorker(context.Context, ...kgo.Opt) error

`

// The three ways in which a snippet can be one: declarations, a list of options, or a part of a test.
const (
	declared  = around + "%s"
	optional  = around + "var _ = []kgo.Opt{\n%s}"
	statement = around + "func _(t *testing.T, k *fakekafka.Cluster, g *fakekafka.Group, n int, d time.Duration, client string, opts []fakekafka.Option) { {\n%s\n} }"
)

var (
	blocks   = regexp.MustCompile("(?s)\n```go\n(.*?)```")
	spans    = regexp.MustCompile("`((?:k|g|t|fakekafka|groups|kgo)\\.[A-Z][^`…]*)`")
	indented = regexp.MustCompile(`(?m)^(//\t.*\n)+`)
	ellipses = regexp.MustCompile(`(?m)^\s*\.\.\.$`)
	leftOut  = regexp.MustCompile(`(?:, |(\{))\.\.\.`)
	sections = regexp.MustCompile(`(?m)^##+ `)
	installs = regexp.MustCompile(`(?m)^    go ((?:get|mod edit|mod tidy)\b[^#\n]*)`)
	replaces = regexp.MustCompile(`(?m)^    go mod edit -replace (\S+)=`)
)

// projectPages show whole projects. Each has its own test here, in tools/modules/published.sh, or in
// the Python package's test_docs.py.
var projectPages = []string{
	"tutorial.md", "test-your-service.md", "more-services.md", "recipes.md", "shared-clusters.md", "replace-container.md",
	"java.md", "node.md", "python.md", "package-main.md",
}

// manual returns the paths of the pages in docs and in its folders.
func manual(t *testing.T) []string {
	top, err := filepath.Glob("../../docs/*.md")
	require.NoError(t, err)
	nested, err := filepath.Glob("../../docs/*/*.md")
	require.NoError(t, err)
	return append(top, nested...)
}

// snippetPages returns the paths of the pages in docs that are not project pages.
func snippetPages(t *testing.T) []string {
	isProjectPage := func(name string) bool { return slices.Contains(projectPages, filepath.Base(name)) }
	return slices.DeleteFunc(manual(t), isProjectPage)
}

// TestGoInTheDocuments type-checks the Go blocks and spans of the docs. A fragment may leave out
// code and leave variables unused.
//
// It uses the workspace, unless FAKEKAFKA_DOCS_MODULE names the directory of a user's module. It
// then checks each section of a page in a copy of that module, after the section's install lines.
// tools/modules/install runs it in that way, and compiles only this file.
func TestGoInTheDocuments(t *testing.T) {
	t.Parallel()
	module := os.Getenv("FAKEKAFKA_DOCS_MODULE")
	c := newChecker(t, module)
	snippets := 0
	for _, name := range snippetPages(t) {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		for _, section := range sections.Split(string(text), -1) {
			c := c
			if module != "" && installs.MatchString(section) && blocks.MatchString(section) {
				c = newChecker(t, install(t, module, section))
			}
			for _, s := range blocks.FindAllStringSubmatch(section, -1) {
				assert.NoError(t, c.checkBlock(s[1]), "%s:\n%s", name, s[1])
				snippets++
			}
			for _, s := range spans.FindAllStringSubmatch(section, -1) {
				assert.NoError(t, c.eval(leftOut.ReplaceAllString(s[1], "$1")), "%s: %s", name, s[1])
			}
		}
	}
	text, err := os.ReadFile("../../fakekafka/doc.go")
	require.NoError(t, err)
	for _, s := range indented.FindAllString(string(text), -1) {
		// The timeline and the table of waits are not code.
		if code := strings.ReplaceAll(s, "//\t", ""); !strings.HasPrefix(code, "group ") && !strings.HasPrefix(code, "Type ") {
			require.NoError(t, c.checkBlock(code), "%s", code)
			snippets++
		}
	}
	require.Greater(t, snippets, 15)

	require.ErrorContains(t, c.checkBlock("k.Topik(1)"), "Topik undefined")
	require.ErrorContains(t, c.eval("g.AwaitLag(t)"), "not enough arguments")
}

// install runs a section's "go get" and "go mod" lines in a copy of module, and returns the copy.
// The copy imports each replaced module that a snippet can use, or "go mod tidy" would not add it.
func install(t *testing.T, module, section string) string {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(module)))
	source := "package billing\n"
	for _, m := range replaces.FindAllStringSubmatch(section, -1) {
		if path := strconv.Quote(m[1]); strings.Contains(around, path) {
			source += "import _ " + path + "\n"
		}
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "section.go"), []byte(source), 0o600))
	for _, m := range installs.FindAllStringSubmatch(section, -1) {
		// The lines are written for a test module, but this module has the submodule in its own folder.
		goCommand(t, dir, strings.Fields(strings.Replace(m[1], "=../", "=./", 1))...)
	}
	return dir
}

func goCommand(t *testing.T, dir string, args ...string) []byte {
	binary.UseGo(t)
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir, cmd.Stderr = dir, new(bytes.Buffer)
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0")
	out, err := cmd.Output()
	require.NoError(t, err, "go %s: %s", args, cmd.Stderr)
	return out
}

// checker type-checks snippets against the sources of their imports, so that nothing is compiled.
type checker struct {
	fset     *token.FileSet
	packages map[string]*types.Package // by import path
	missing  []string                  // the imports of around that the module cannot load
	inside   *types.Package            // in which k, g and t are known
	at       token.Pos
}

// newChecker loads the imports of around as the module in dir selects them.
func newChecker(t *testing.T, dir string) *checker {
	c := &checker{fset: token.NewFileSet(), packages: map[string]*types.Package{"unsafe": types.Unsafe}}
	f, err := parser.ParseFile(c.fset, "", around, parser.ImportsOnly)
	require.NoError(t, err)
	args := []string{"list", "-e", "-deps", "-json=ImportPath,Dir,GoFiles,Incomplete"}
	for _, i := range f.Imports {
		args = append(args, strings.Trim(i.Path.Value, `"`))
	}
	// A package is listed after its imports.
	for list := json.NewDecoder(bytes.NewReader(goCommand(t, dir, args...))); list.More(); {
		var p struct {
			ImportPath, Dir string
			GoFiles         []string
			Incomplete      bool
		}
		require.NoError(t, list.Decode(&p))
		if p.Incomplete {
			c.missing = append(c.missing, p.ImportPath)
		} else if p.ImportPath != "unsafe" {
			c.load(t, p.ImportPath, p.Dir, p.GoFiles)
		}
	}
	parsed, inside, err := c.check(fmt.Sprintf(statement, ""))
	require.NoError(t, err)
	c.inside, c.at = inside, parsed.Decls[len(parsed.Decls)-1].(*ast.FuncDecl).Body.List[0].Pos()+1
	return c
}

func (c *checker) load(t *testing.T, path, dir string, names []string) {
	var files []*ast.File
	for _, name := range names {
		f, err := parser.ParseFile(c.fset, filepath.Join(dir, name), nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		files = append(files, f)
	}
	p, err := (&types.Config{Importer: c, IgnoreFuncBodies: true}).Check(path, c.fset, files, nil)
	require.NoError(t, err)
	c.packages[path] = p
}

// Import implements types.Importer. The standard library lists its own dependencies under vendor.
func (c *checker) Import(path string) (*types.Package, error) {
	if p := cmp.Or(c.packages[path], c.packages["vendor/"+path]); p != nil {
		return p, nil
	}
	return nil, errors.New("the module does not provide it")
}

// checkBlock checks a file, declarations, a list of options or statements.
func (c *checker) checkBlock(code string) error {
	code = ellipses.ReplaceAllString(code, "")
	form := statement
	switch {
	case strings.HasPrefix(code, "package "):
		form = "%s"
	case strings.HasPrefix(code, "func "):
		form = declared
	case strings.HasSuffix(strings.TrimSpace(code), ","):
		form = optional
	}
	_, _, err := c.check(fmt.Sprintf(form, code))
	return err
}

// check checks a file. In a fragment, only the use of a missing import is an error.
func (c *checker) check(source string) (*ast.File, *types.Package, error) {
	f, err := parser.ParseFile(c.fset, "snippet.go", source, parser.SkipObjectResolution)
	if err != nil {
		return nil, nil, err
	}
	fragment := strings.HasPrefix(source, around)
	if fragment {
		imports := f.Decls[0].(*ast.GenDecl)
		imports.Specs = slices.DeleteFunc(imports.Specs, func(s ast.Spec) bool {
			return slices.Contains(c.missing, strings.Trim(s.(*ast.ImportSpec).Path.Value, `"`))
		})
	}
	var wrong []error
	conf := types.Config{Importer: c, Error: func(err error) {
		var e types.Error
		if !errors.As(err, &e) || !e.Soft || !fragment { // only a fragment may leave names unused
			wrong = append(wrong, err)
		}
	}}
	p, _ := conf.Check("p", c.fset, []*ast.File{f}, nil)
	return f, p, errors.Join(wrong...)
}

// eval checks an expression.
func (c *checker) eval(expression string) error {
	_, err := types.Eval(c.fset, c.inside, c.at, expression)
	return err
}
