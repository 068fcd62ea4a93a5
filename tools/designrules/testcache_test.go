package designrules

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

var (
	// systemPrograms count as part of the operating system. The last two are never started.
	systemPrograms = []string{"sh", "/bin/sh", "bash", "cmd", "mkfifo", "sleep", "true", "worker", "fakekafka-no-such-program"}
	// disablers keep go test from caching the results of a package.
	disablers = []string{"testcache.Disable", "testcache.UseToolchains", "binary.UseGo", "UseGo", "fakekafka.Build", "fk.Build"}
	// programArgument has the position of the program among the arguments of each call that starts one.
	programArgument = map[string]int{"exec.Command": 0, "exec.CommandContext": 1}
)

// Outside CI, .ci/run accepts cached results. This rule finds only the programs and paths that are literals.
// One call that disables the cache exempts its package, and one call of testcache.Input exempts its file.
func TestGoSeesTheInputsOfCachedTests(t *testing.T) {
	require.Empty(t, unseenInputs(t, os.DirFS("../..")))
}

func TestUnseenInputsAreFound(t *testing.T) {
	files := fstest.MapFS{"go.mod": {}, "nested/go.mod": {}}
	for name, body := range map[string]string{
		"java/a_test.go":         `exec.CommandContext(ctx, "java")`,
		"shell/a_test.go":        `exec.Command("sh"); os.ReadFile("../README.md")`,
		"nested/a_test.go":       `os.ReadFile("../README.md")`,
		"nested/b_test.go":       `os.ReadFile(testcache.Input("../README.md"))`,
		"nested/inner/a_test.go": `os.ReadFile("../file")`,
		"nested/off/a_test.go":   `exec.Command("java"); os.ReadFile("../../README.md")`,
		"nested/off/b_test.go":   `testcache.Disable(t)`,
	} {
		files[name] = &fstest.MapFile{Data: []byte("package a; func f() {" + body + "}")}
	}
	require.ElementsMatch(t, []string{
		"java/a_test.go starts java; call testcache.Disable",
		"nested/a_test.go names ../README.md, which is outside its module; pass it to testcache.Input",
	}, unseenInputs(t, files))
}

// unseenInputs describes what the tests of a checkout depend on, although go test would cache their results.
func unseenInputs(t *testing.T, checkout fs.FS) (found []string) {
	byFolder, isUncached := map[string][]string{}, map[string]bool{}
	require.NoError(t, fs.WalkDir(checkout, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && slices.Contains([]string{".git", "node_modules", "testdata"}, e.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(name, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(checkout, name)
		require.NoError(t, err)
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		require.NoError(t, err)
		folder := path.Dir(name)
		inputs, disables := inputsOf(file, folderInModule(checkout, folder))
		for _, input := range inputs {
			byFolder[folder] = append(byFolder[folder], name+" "+input)
		}
		isUncached[folder] = isUncached[folder] || disables
		return nil
	}))
	for folder, inputs := range byFolder {
		if !isUncached[folder] {
			found = append(found, inputs...)
		}
	}
	return found
}

// folderInModule returns the path of a folder relative to its module.
func folderInModule(checkout fs.FS, folder string) string {
	if _, err := fs.Stat(checkout, path.Join(folder, "go.mod")); err == nil || folder == "." {
		return "."
	}
	return path.Join(folderInModule(checkout, path.Dir(folder)), path.Base(folder))
}

// inputsOf describes the inputs of a test file that Go cannot see, and reports whether it disables the cache.
func inputsOf(file *ast.File, folder string) (inputs []string, disables bool) {
	var outside []string
	declaresFiles := false
	for node := range ast.Preorder(file) {
		if text := literal(node); strings.HasPrefix(text, "../") && strings.HasPrefix(path.Join(folder, text), "..") {
			outside = append(outside, fmt.Sprintf("names %s, which is outside its module; pass it to testcache.Input", text))
		}
		call, ok := node.(*ast.CallExpr)
		if !ok {
			continue
		}
		name := types.ExprString(call.Fun)
		disables = disables || slices.Contains(disablers, name)
		declaresFiles = declaresFiles || name == "testcache.Input"
		if i, ok := programArgument[name]; ok {
			if program := literal(call.Args[i]); program != "" && !slices.Contains(systemPrograms, program) {
				inputs = append(inputs, "starts "+program+"; call testcache.Disable")
			}
		}
	}
	if !declaresFiles {
		inputs = append(inputs, outside...)
	}
	return inputs, disables
}

// literal returns the value of a string literal, and "" for any other node.
func literal(node ast.Node) (text string) {
	if lit, ok := node.(*ast.BasicLit); ok && lit.Kind == token.STRING {
		text, _ = strconv.Unquote(lit.Value)
	}
	return text
}
