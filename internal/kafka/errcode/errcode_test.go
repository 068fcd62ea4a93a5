package errcode

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"testing"

	"github.com/stretchr/testify/require"
)

// constants returns the source text of the value of each constant in a file.
func constants(t *testing.T, path string) map[string]string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
	require.NoError(t, err)
	values := map[string]string{}
	for _, decl := range file.Decls {
		if d, ok := decl.(*ast.GenDecl); ok && d.Tok == token.CONST {
			for _, spec := range d.Specs {
				v := spec.(*ast.ValueSpec)
				values[v.Names[0].Name] = types.ExprString(v.Values[0])
			}
		}
	}
	require.NotEmpty(t, values)
	return values
}

// Package fakekafka repeats the numbers, so that its reference shows them.
func TestPublicCodesMatch(t *testing.T) {
	want := constants(t, "errcode.go")
	want["NoError"] = want["None"]
	delete(want, "None")
	require.Equal(t, want, constants(t, "../../../fakekafka/codes.go"))
}
