package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
)

// userTests describes the Go files of a test module, whatever their build constraints.
type userTests struct {
	pkg          string            // the package in its top folder
	declared     map[string]string // the file of each top-level name in that folder
	startProgram bool              // a file in any folder calls Build or Exec
	err          error             // a file cannot be read or parsed
}

func readUserTests(dir string) userTests {
	tests := userTests{pkg: testFolder, declared: map[string]string{}}
	files := os.DirFS(dir)
	tests.err = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		base := entry.Name()
		isIgnored := base == "vendor" || base == "testdata" || base[0] == '.' || base[0] == '_'
		if isIgnored && entry.IsDir() {
			return fs.SkipDir
		}
		if isIgnored || entry.IsDir() || path.Ext(name) != ".go" {
			return nil
		}
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		f, err := parseGo(name, text)
		if err != nil {
			return err
		}
		tests.startProgram = tests.startProgram || startsProgram(f)
		if name != base {
			return nil
		}
		// A generator with the constraint "ignore" is in package main, beside any other package.
		if f.Name.Name != "main" || strings.HasSuffix(name, "_test.go") {
			tests.pkg = strings.TrimSuffix(f.Name.Name, "_test")
		}
		for _, declared := range declaredNames(f) {
			tests.declared[declared] = name
		}
		return nil
	})
	return tests
}

// checkFits fails if a new file with this source may keep the tests from compiling.
func (tests userTests) checkFits(source string) error {
	if tests.err != nil {
		return fmt.Errorf("it cannot read your tests: %w", tests.err)
	}
	f, err := parseGo(programTestFile, []byte(source))
	if err != nil {
		return err
	}
	names := declaredNames(f)
	for _, spec := range f.Imports {
		names = append(names, importName(spec))
	}
	for _, name := range names {
		if other, ok := tests.declared[name]; ok {
			return fmt.Errorf("%s also declares %s", path.Join(testFolder, other), name)
		}
	}
	return nil
}

func parseGo(name string, source []byte) (*ast.File, error) {
	return parser.ParseFile(token.NewFileSet(), path.Join(testFolder, name), source, parser.SkipObjectResolution)
}

// declaredNames returns the names that a file adds to its package.
func declaredNames(f *ast.File) []string {
	var names []string
	ast.Inspect(f, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.File, *ast.GenDecl:
			return true
		case *ast.FuncDecl:
			if node.Recv == nil {
				names = append(names, node.Name.Name)
			}
		case *ast.TypeSpec:
			names = append(names, node.Name.Name)
		case *ast.ValueSpec:
			for _, name := range node.Names {
				names = append(names, name.Name)
			}
		}
		return false
	})
	return names
}

// startsProgram reports whether a file calls fakekafka.Build or Cluster.Exec. Without types, it
// distinguishes the latter from a database's Exec by a function literal or an import of os/exec.
func startsProgram(f *ast.File) bool {
	imports := map[string]string{}
	for _, spec := range f.Imports {
		imports[importPath(spec)] = importName(spec)
	}
	for node := range ast.Preorder(f) {
		call, ok := node.(*ast.CallExpr)
		if !ok || len(call.Args) != 2 {
			continue
		}
		fun, ok := call.Fun.(*ast.SelectorExpr)
		if !ok {
			continue
		}
		switch fun.Sel.Name {
		case "Build":
			if pkg, ok := fun.X.(*ast.Ident); ok && pkg.Name == imports[rootModule+"/fakekafka"] {
				return true
			}
		case "Exec":
			if _, ok := call.Args[1].(*ast.FuncLit); ok || imports["os/exec"] != "" {
				return true
			}
		}
	}
	return false
}

func importPath(spec *ast.ImportSpec) string {
	imported, _ := strconv.Unquote(spec.Path.Value) // the parser has validated it
	return imported
}

// importName assumes that a package has the name of its folder.
func importName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	return path.Base(importPath(spec))
}
