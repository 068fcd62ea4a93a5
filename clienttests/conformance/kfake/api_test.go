//go:build long

package kfake

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

const (
	realKfake   = "github.com/twmb/franz-go/pkg/kfake"
	ourKfake    = "github.com/fakekafka/fakekafka/clients/kgotest/kfake"
	ourKfakeDir = "../../../clients/kgotest/kfake"
)

func TestKfakePassesOurBehaviorSuite(t *testing.T) {
	binary.UseGo(t)
	t.Parallel()
	suite, err := os.ReadFile(filepath.Join(ourKfakeDir, "behavior_test.go"))
	if err != nil || bytes.Count(suite, []byte(ourKfake)) != 1 {
		t.Fatalf("the suite must import %s once: %v", ourKfake, err)
	}
	file := filepath.Join(t.TempDir(), "behavior_test.go")
	if err := os.WriteFile(file, bytes.Replace(suite, []byte(ourKfake), []byte(realKfake), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	args := []string{"test", "-vet=off", "-timeout=5m"}
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		args = append(args, "-race") // so that the build cache has the dependencies
	}
	if out, err := exec.CommandContext(t.Context(), "go", append(args, file)...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

func TestKfakeHasTheSameAPI(t *testing.T) {
	binary.UseGo(t)
	t.Parallel()
	dir, err := exec.CommandContext(t.Context(), "go", "list", "-f", "{{.Dir}}", realKfake).Output()
	if err != nil {
		t.Fatal(err)
	}
	want := append(exportedAPI(t, string(bytes.TrimSpace(dir))), "func *Cluster.Fakekafka() (*fakekafka.Cluster)")
	got := exportedAPI(t, ourKfakeDir)
	for _, decl := range want {
		if !slices.Contains(got, decl) {
			t.Errorf("missing: %s", decl)
		}
	}
	for _, decl := range got {
		if !slices.Contains(want, decl) {
			t.Errorf("not in kfake: %s", decl)
		}
	}
}

// exportedAPI returns a line for each exported declaration of the package in dir.
func exportedAPI(t *testing.T, dir string) (api []string) {
	names, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	for _, name := range slices.DeleteFunc(names, func(n string) bool { return strings.HasSuffix(n, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		if file.Name.Name != "kfake" || !ast.FileExports(file) {
			continue
		}
		ast.Inspect(file, func(node ast.Node) bool {
			switch n := node.(type) {
			case *ast.FuncDecl:
				if recv := fieldTypes(n.Recv, false); recv == "" || ast.IsExported(strings.TrimPrefix(recv, "*")) {
					api = append(api, "func "+recv+"."+n.Name.Name+typeText(n.Type))
				}
				return false
			case *ast.TypeSpec:
				api = append(api, "type "+n.Name.Name+" "+typeText(n.Type))
			case *ast.ValueSpec:
				api = append(api, "value "+n.Names[0].Name)
			}
			return true
		})
	}
	return api
}

// typeText formats a type without the names of parameters.
func typeText(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.FuncType:
		return "(" + fieldTypes(e.Params, false) + ") (" + fieldTypes(e.Results, false) + ")"
	case *ast.StructType:
		return "struct{" + fieldTypes(e.Fields, true) + "}"
	case *ast.InterfaceType:
		return "interface{" + fieldTypes(e.Methods, true) + "}"
	}
	return types.ExprString(e)
}

func fieldTypes(list *ast.FieldList, withNames bool) string {
	if list == nil {
		return ""
	}
	var fields []string
	for _, f := range list.List {
		for i := range max(len(f.Names), 1) {
			name := ""
			if withNames && len(f.Names) > 0 {
				name = f.Names[i].Name + " "
			}
			fields = append(fields, name+typeText(f.Type))
		}
	}
	return strings.Join(fields, ", ")
}
