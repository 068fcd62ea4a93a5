// Apicheck reports changes to a module's public packages that can break a program that uses them.
//
//	apicheck OLD_DIR NEW_DIR [FOLDER[.PREFIX]...]
//
// If folders are given, only their packages count as public. With prefixes, as in groups.Event
// groups.Step, a package counts as internal, except for the constants, functions and aliases that have one.
//
// It runs apidiff on each public package. By itself, apidiff compares types from other packages by
// name only. Apicheck treats the internal types that a public package exposes as its own: they may
// move or be renamed, but they may not lose a field or a method. A public type may also move to
// another package, internal or public, if an alias keeps its name.
//
// The exit status is 1 if there are incompatible changes and 2 if the comparison failed.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: apicheck OLD_DIR NEW_DIR [FOLDER[.PREFIX]...]")
		os.Exit(2)
	}
	changes, err := incompatibleChanges(os.Args[1], os.Args[2], os.Args[3:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(2)
	}
	if len(changes) > 0 {
		fmt.Println(strings.Join(changes, "\n"))
		os.Exit(1)
	}
}

// incompatibleChanges compares the modules in two directories and returns one line per change.
func incompatibleChanges(oldDir, newDir string, only []string) ([]string, error) {
	prefixes := map[string][]string{} // by folder
	for _, arg := range only {
		folder, prefix, _ := strings.Cut(arg, ".")
		prefixes[folder] = append(prefixes[folder], prefix)
	}
	before, err := load(oldDir, prefixes)
	if err != nil {
		return nil, err
	}
	after, err := load(newDir, prefixes)
	if err != nil {
		return nil, err
	}
	if len(before.public) < max(1, len(prefixes)) {
		return nil, fmt.Errorf("%s lacks a public package: want %q, found %q", oldDir, only, slices.Sorted(maps.Keys(before.public)))
	}
	after.addUnreleasedTypes(before)
	var changes []string
	for _, path := range slices.Sorted(maps.Keys(before.public)) {
		if after.public[path] == nil {
			changes = append(changes, path+": package removed")
			continue
		}
		report := apidiff.Changes(before.view(path, before), after.view(path, before))
		for _, c := range report.Changes {
			counts := func(prefix string) bool { return strings.HasPrefix(c.Message, prefix) }
			if !c.Compatible && slices.ContainsFunc(before.prefixes[path], counts) {
				changes = append(changes, path+": "+c.Message)
			}
		}
	}
	return changes, nil
}

// module holds the type information of one version of a module.
type module struct {
	public   map[string]*types.Package // by import path
	prefixes map[string][]string       // of the names that count, by import path
	// unreleased lists the types that a program written against the released version cannot name
	// directly. It can use them only through the names of a released package.
	unreleased []*types.TypeName
}

// load reads a module. If prefixes has folders, the packages in other folders count as internal.
func load(dir string, prefixes map[string][]string) (*module, error) {
	root, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	pkgs, err := packages.Load(&packages.Config{
		// With NeedDeps the types come from the source, which is much faster than compiling it.
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedTypes | packages.NeedImports | packages.NeedDeps | packages.NeedModule,
		Dir:  dir,
		Env:  append(os.Environ(), "GOWORK=off"),
		ParseFile: func(fset *token.FileSet, name string, src []byte) (*ast.File, error) {
			file, err := parser.ParseFile(fset, name, src, parser.SkipObjectResolution)
			if err == nil && !strings.HasPrefix(name, root+string(filepath.Separator)) {
				removeBodies(file)
			}
			return file, err
		},
	}, "./...")
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	m := &module{public: map[string]*types.Package{}, prefixes: map[string][]string{}}
	for _, p := range pkgs {
		if len(p.Errors) > 0 {
			return nil, fmt.Errorf("%s: %w", dir, p.Errors[0])
		}
		if len(p.GoFiles) == 0 || p.Name == "main" { // no program can import it
			continue
		}
		own := prefixes[strings.TrimPrefix(p.PkgPath, p.Module.Path+"/")]
		if len(prefixes) == 0 && !strings.Contains(p.PkgPath+"/", "/internal/") {
			own = []string{""}
		}
		isPublic := own != nil
		if isPublic {
			m.public[p.PkgPath], m.prefixes[p.PkgPath] = p.Types, own
		}
		if slices.Contains(own, "") {
			continue
		}
		for _, name := range p.Types.Scope().Names() {
			// An alias must keep its name, because apidiff finds it by that name.
			if t, ok := p.Types.Scope().Lookup(name).(*types.TypeName); ok && !(isPublic && t.IsAlias()) {
				m.unreleased = append(m.unreleased, t)
			}
		}
	}
	return m, nil
}

// removeBodies saves most of the time for checking a dependency's file, and changes none of its types.
// It causes errors such as unused imports, but load reads only the errors of the module's own packages.
func removeBodies(file *ast.File) {
	for _, decl := range file.Decls {
		if fn, ok := decl.(*ast.FuncDecl); ok {
			fn.Body = nil
		}
	}
}

// addUnreleasedTypes adds the types that m's public packages define and the released version does not.
func (m *module) addUnreleasedTypes(released *module) {
	for path, pkg := range m.public {
		for _, name := range pkg.Scope().Names() {
			if t := m.definedType(path, name); t != nil && released.definedType(path, name) == nil {
				m.unreleased = append(m.unreleased, t)
			}
		}
	}
}

// definedType returns a type of a public package, or nil if there is none or it is an alias.
func (m *module) definedType(path, name string) *types.TypeName {
	if pkg := m.public[path]; pkg != nil {
		if t, ok := pkg.Scope().Lookup(name).(*types.TypeName); ok && !t.IsAlias() {
			return t
		}
	}
	return nil
}

// view returns a public package after turning all unreleased types into unexported types of that
// package. apidiff compares those by structure, and only if an exported name leads to them.
func (m *module) view(path string, released *module) *types.Package {
	for _, t := range m.unreleased {
		rename(t, m.public[path], "internal."+strings.TrimPrefix(t.Name(), "internal."))
	}
	// A released type of another public package keeps its name if it has become an alias.
	for otherPath, other := range m.public {
		if otherPath == path {
			continue
		}
		for _, name := range other.Scope().Names() {
			was := released.definedType(otherPath, name)
			now, _ := types.Unalias(other.Scope().Lookup(name).Type()).(*types.Named)
			if was != nil && was.Exported() && now != nil && slices.Contains(m.unreleased, now.Obj()) {
				rename(now.Obj(), other, name)
			}
		}
	}
	return m.public[path]
}

// rename changes a type's package and name in place, so that every use of the type follows.
func rename(t *types.TypeName, pkg *types.Package, name string) {
	*t = *types.NewTypeName(t.Pos(), pkg, name, t.Type())
}
