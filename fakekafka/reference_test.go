package fakekafka_test

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// reference returns the package's documentation, as go doc sees it.
var reference = sync.OnceValues(func() (*doc.Package, error) {
	names, err := filepath.Glob("*.go")
	if err != nil {
		return nil, err
	}
	var files []*ast.File
	positions := token.NewFileSet()
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(positions, name, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	return doc.NewFromFiles(positions, files, "fakekafka")
})

// The reference does not show the fields and methods of an alias of an internal type.
func TestReferenceHasNoAliasOfInternalType(t *testing.T) {
	t.Parallel()
	pkg, err := reference()
	require.NoError(t, err)
	for _, typ := range pkg.Types {
		spec := typ.Decl.Specs[0].(*ast.TypeSpec)
		from, _, _ := strings.Cut(types.ExprString(spec.Type), ".")
		for _, imported := range pkg.Imports {
			if spec.Assign.IsValid() && path.Base(imported) == from && strings.Contains(imported, "/internal/") {
				t.Errorf("%s is an alias of a type in %s", typ.Name, imported)
			}
		}
	}
}

// go doc does not show the fields of an alias, so the comments of these types list them.
func TestReferenceListsFieldsOfAliases(t *testing.T) {
	t.Parallel()
	pkg, err := reference()
	require.NoError(t, err)
	for name, typ := range map[string]reflect.Type{
		"GroupState":  reflect.TypeFor[fakekafka.GroupState](),
		"MemberState": reflect.TypeFor[fakekafka.MemberState](),
		"Event":       reflect.TypeFor[fakekafka.Event](),
	} {
		var fields, listed []string
		spelling := strings.NewReplacer("uint8", "byte", "model.MemberState", "MemberState")
		for _, f := range reflect.VisibleFields(typ) {
			if f.IsExported() {
				fields = append(fields, f.Name+" "+spelling.Replace(f.Type.String()))
			}
		}
		i := slices.IndexFunc(pkg.Types, func(d *doc.Type) bool { return d.Name == name })
		for _, row := range regexp.MustCompile(`(?m)^\t(\w+) +(\S+)`).FindAllStringSubmatch(pkg.Types[i].Doc, -1) {
			listed = append(listed, row[1]+" "+row[2])
		}
		require.Equal(t, fields, listed, "the fields in the comment of %s", name)
	}
}

// go doc prints a link to a name that does not exist as plain text, without an error.
func TestReferenceLinksNameDeclarations(t *testing.T) {
	t.Parallel()
	pkg, err := reference()
	require.NoError(t, err)
	links := regexp.MustCompile(`\[(?:([A-Z]\w*)\.)?([A-Z]\w*)\]`).FindAllStringSubmatch(pkg.Doc, -1)
	require.Greater(t, len(links), 30)
	for _, link := range links {
		require.True(t, pkg.Parser().LookupSym(link[1], link[2]), "the package comment links to %s", link[0])
	}
}

// Only these waits lack a context form. Add none.
var withoutContextForm = []string{"TopicHandle.AwaitMatches", "TransactionHandle.AwaitState"}

// The table in the package comment must list every wait and every context form.
func TestReferenceListsEveryWait(t *testing.T) {
	t.Parallel()
	pkg, err := reference()
	require.NoError(t, err)
	waits, contextForms := waitMethods(pkg)

	_, table, found := strings.Cut(pkg.Doc, "Context form\n")
	require.True(t, found, "the package comment has no table of waits")
	table, _, _ = strings.Cut(table, "\n\n")
	var listedWaits, listedForms []string
	for row := range strings.Lines(table) {
		cells := strings.Fields(row)
		require.Len(t, cells, 3, row)
		typ, wait, form := cells[0], cells[1], cells[2]
		listedWaits = append(listedWaits, typ+"."+wait)
		if form != "-" && !slices.Contains(listedForms, typ+"."+form) {
			listedForms = append(listedForms, typ+"."+form)
		}
		if !slices.Contains(withoutContextForm, typ+"."+wait) {
			require.NotEqual(t, "-", form, "%s.%s needs a context form", typ, wait)
		}
	}
	require.ElementsMatch(t, waits, listedWaits)
	require.ElementsMatch(t, contextForms, listedForms)
}

// waitMethods returns the methods that wait with a testing.TB, and those that wait with a context.
func waitMethods(pkg *doc.Package) (waits, contextForms []string) {
	for _, typ := range pkg.Types {
		for _, m := range typ.Methods {
			switch params := m.Decl.Type.Params.List; {
			case m.Name == "DialContext":
			case len(params) > 0 && types.ExprString(params[0].Type) == "context.Context":
				contextForms = append(contextForms, typ.Name+"."+m.Name)
			case strings.HasPrefix(m.Name, "Await"):
				waits = append(waits, typ.Name+"."+m.Name)
			}
		}
	}
	return waits, contextForms
}
