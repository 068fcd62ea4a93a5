package designrules

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// This file compiles a package as a user would write it.

var (
	// notForUsers matches the packages that no user imports.
	notForUsers = regexp.MustCompile(`/(internal|cmd|tools|clienttests|examples)(/|$)`)
	// function matches the name of a function in the compiler's assembly listing.
	function = regexp.MustCompile(`(?m)^(\S.*) STEXT `)
)

func goCommand(t *testing.T, args ...string) string {
	t.Helper()
	binary.UseGo(t)
	cmd := exec.Command("go", args...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	require.NoError(t, err, "go %s: %s%.2000s", args[0], &stderr, out)
	return string(out)
}

// publicPackages returns the import paths of the workspace that users import.
func publicPackages(t *testing.T) []string {
	public := slices.DeleteFunc(strings.Fields(goCommand(t, "list", "work")), notForUsers.MatchString)
	require.Contains(t, public, module+"/fakekafka")
	return public
}

// functionsOfImporter compiles a package that uses every exported name of the given packages, and
// returns the names of the functions that the compiler has generated code for.
func functionsOfImporter(t *testing.T, paths ...string) (names []string) {
	importcfg := goCommand(t, append([]string{"list", "-export", "-deps", "-f", "{{if .Export}}packagefile {{.ImportPath}}={{.Export}}{{end}}"}, paths...)...)
	exports := map[string]string{}
	for line := range strings.Lines(importcfg) {
		path, file, _ := strings.Cut(strings.TrimSpace(strings.TrimPrefix(line, "packagefile ")), "=")
		exports[path] = file
	}
	loader := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	user := userPackage{names: map[string]string{}}
	for _, path := range paths {
		pkg, err := loader.Import(path)
		require.NoError(t, err)
		user.use(pkg)
	}
	dir := t.TempDir()
	src, cfg := filepath.Join(dir, "user.go"), filepath.Join(dir, "importcfg")
	require.NoError(t, os.WriteFile(src, []byte("package user\n"+user.imports+user.decls.String()), 0o666))
	require.NoError(t, os.WriteFile(cfg, []byte(importcfg), 0o666))
	listing := goCommand(t, "tool", "compile", "-S", "-p", "user", "-importcfg", cfg, "-o", filepath.Join(dir, "user.o"), src)
	for _, m := range function.FindAllStringSubmatch(listing, -1) {
		names = append(names, m[1])
	}
	return names
}

// userPackage is the source of a package that uses other packages.
type userPackage struct {
	names   map[string]string // by import path
	imports string
	decls   strings.Builder
}

func (u *userPackage) qualify(pkg *types.Package) string {
	if u.names[pkg.Path()] == "" {
		u.names[pkg.Path()] = fmt.Sprint("p", len(u.names))
		u.imports += fmt.Sprintf("import %s %q\n", u.names[pkg.Path()], pkg.Path())
	}
	return u.names[pkg.Path()]
}

// use declares a variable of each exported type, and calls each exported function and method.
func (u *userPackage) use(pkg *types.Package) {
	for _, name := range pkg.Scope().Names() {
		obj := pkg.Scope().Lookup(name)
		if !obj.Exported() {
			continue
		}
		name = u.qualify(pkg) + "." + name
		switch obj.(type) {
		case *types.TypeName:
			fmt.Fprintf(&u.decls, "var V%d %s\n", u.decls.Len(), name)
			for m := range types.NewMethodSet(types.NewPointer(obj.Type())).Methods() {
				if m.Obj().Exported() {
					u.call("r *"+name+",", "r."+m.Obj().Name(), m.Obj().Type().(*types.Signature))
				}
			}
		case *types.Func:
			u.call("", name, obj.Type().(*types.Signature))
		default:
			fmt.Fprintf(&u.decls, "var V%d = %s\n", u.decls.Len(), name)
		}
	}
}

// call declares a function that calls fn, so that the compiler may inline it.
func (u *userPackage) call(params, fn string, sig *types.Signature) {
	var args []string
	for i := range sig.Params().Len() {
		switch typ := sig.Params().At(i).Type(); {
		case sig.Variadic() && i == sig.Params().Len()-1:
		case notForUsers.MatchString(types.TypeString(typ, nil)):
			return // the variable of the receiver's type covers its signature
		default:
			args = append(args, fmt.Sprint("a", i))
			params += fmt.Sprintf("a%d %s,", i, types.TypeString(typ, u.qualify))
		}
	}
	fmt.Fprintf(&u.decls, "func F%d(%s) { %s(%s) }\n", u.decls.Len(), params, fn, strings.Join(args, ","))
}
