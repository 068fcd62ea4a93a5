package designrules

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
)

// mayTestSoftware lists the packages and files that may look at a client's software name.
var mayTestSoftware = []string{
	"internal/kafka/clientprofile",
	"internal/broker/admin/api_versions.go", // it checks the syntax, as Kafka does
	"internal/broker/admin/telemetry.go",    // it applies the user's selectors (KIP-714)
}

var softwareField = regexp.MustCompile(`^(Client)?Software(Name|Version)?$`)

func TestOnlyClientProfileTestsSoftwareNames(t *testing.T) {
	s := read(t, filepath.Join("..", ".."))
	for _, files := range s.files {
		for _, f := range files {
			for _, pos := range softwareTests(f) {
				if at := s.fset.Position(pos); !withinAny(at.Filename, mayTestSoftware) {
					t.Errorf("%s uses a client's software name; read a trait of clientprofile", at)
				}
			}
		}
	}
}

// softwareTests returns the uses of a software name that neither copy it to another such field nor
// pass it to clientprofile.Of. A copy in a variable counts, because the rule could not follow it.
func softwareTests(f *ast.File) (found []token.Pos) {
	isField := func(e ast.Expr) bool {
		sel, ok := e.(*ast.SelectorExpr)
		return ok && softwareField.MatchString(sel.Sel.Name)
	}
	allowed := map[ast.Expr]bool{}
	for n := range ast.Preorder(f) {
		switch n := n.(type) {
		case *ast.KeyValueExpr:
			allowed[n.Value] = softwareField.MatchString(types.ExprString(n.Key))
		case *ast.AssignStmt:
			for i, target := range n.Lhs {
				allowed[target] = true
				if i < len(n.Rhs) {
					allowed[n.Rhs[i]] = isField(target)
				}
			}
		case *ast.CallExpr:
			if types.ExprString(n.Fun) == "clientprofile.Of" {
				allowed[n.Args[0]] = true
			}
		case *ast.SelectorExpr:
			if isField(n) && !allowed[n] {
				found = append(found, n.Pos())
			}
		}
	}
	return found
}

func TestSoftwareTestsAreSeen(t *testing.T) {
	for statement, want := range map[string]int{
		`if c.Software != "" {}`:                       1,
		`switch req.ClientSoftwareName {}`:             1,
		`strings.Contains(s.SoftwareVersion, "kafka")`: 1,
		`name := s.SoftwareName`:                       1,
		`_ = T{named: c.Software}`:                     1,
		`_ = Client{Software: s.Software}`:             0,
		`c.Software = s.Software`:                      0,
		`clientprofile.Of(c.Software).Has(trait)`:      0,
	} {
		f, err := parser.ParseFile(token.NewFileSet(), "", "package p; func f() {"+statement+"}", 0)
		require.NoError(t, err)
		assert.Len(t, softwareTests(f), want, statement)
	}
}

// An upgrade of a client fails here until its row has been checked.
func TestLibrariesNameTestedVersionsAndExistingTests(t *testing.T) {
	manifests := concat(t, "clienttests/go.mod", "clienttests/java/pom.xml", "clienttests/node/package.json",
		"clienttests/python/requirements.txt", "clients/python/tests/requirements.txt")
	tests := concat(t, "clienttests/*_test.go", "clienttests/assertions/*_test.go", "clienttests/controls/*_test.go",
		"clienttests/incidents/*_test.go", "groups/*_test.go")
	for _, l := range append([]clientprofile.Library{clientprofile.AnyNamed}, clientprofile.Libraries...) {
		assert.True(t, strings.Contains(manifests, l.Version), "no test runs %s %s", l.Name, l.Version)
		for _, e := range l.Evidence {
			test, _, _ := strings.Cut(e.Test, "/")
			assert.True(t, strings.Contains(tests, "func "+test+"("), "%s: there is no %s", l.Name, test)
		}
	}
}

// concat returns the text of all files of the repository that match the patterns.
func concat(t *testing.T, patterns ...string) string {
	var all strings.Builder
	for _, pattern := range patterns {
		files, _ := filepath.Glob(filepath.Join("..", "..", pattern))
		require.NotEmpty(t, files, pattern)
		for _, file := range files {
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			all.Write(text)
		}
	}
	return all.String()
}
