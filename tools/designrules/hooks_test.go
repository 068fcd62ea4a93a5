package designrules

import (
	"go/ast"
	"go/types"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A variable that another package's init function sets is a call upward that the layers cannot show.
// Use internal/core instead.
func TestInitSetsNoVariableOfAnotherPackage(t *testing.T) {
	var set []string
	for dir, files := range read(t, filepath.Join("..", "..")).files {
		for _, f := range files {
			for _, d := range f.Decls {
				if fn, ok := d.(*ast.FuncDecl); !ok || fn.Recv != nil || fn.Name.Name != "init" {
					continue
				}
				for n := range ast.Preorder(d) {
					if assign, ok := n.(*ast.AssignStmt); ok {
						if field, ok := assign.Lhs[0].(*ast.SelectorExpr); ok && isImported(f, field.X) {
							set = append(set, dir+": "+types.ExprString(field))
						}
					}
				}
			}
		}
	}
	require.Empty(t, set)
}

func isImported(f *ast.File, name ast.Expr) bool {
	for _, imp := range f.Imports {
		if imp.Name.String() == types.ExprString(name) || path.Base(strings.Trim(imp.Path.Value, `"`)) == types.ExprString(name) {
			return true
		}
	}
	return false
}
