package docs

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	// These imports make go test run the tests again when a documented package has changed.
	_ "github.com/fakekafka/fakekafka/clients/kafkagotest"
	_ "github.com/fakekafka/fakekafka/clients/kgotest"
	_ "github.com/fakekafka/fakekafka/clients/saramatest"
	_ "github.com/fakekafka/fakekafka/explore"
	_ "github.com/fakekafka/fakekafka/external"
	_ "github.com/fakekafka/fakekafka/fakekafka"
	_ "github.com/fakekafka/fakekafka/realkafka"
	_ "github.com/fakekafka/fakekafka/schemaregistry"
	_ "github.com/fakekafka/fakekafka/web"
)

// generated wraps the code of a run. The line directive makes errors point into the page.
const generated = `
func init() {
	compiled = append(compiled, func(t *testing.T, f *fixture) {
		k, g, startWorker, runWorker := f.k, f.g, f.startWorker, f.runWorker
		_, _, _, _ = k, g, startWorker, runWorker
		{
//line %s
%s
		}
	})
}
`

// Only generated code calls these methods.
var _ = []any{(*fixture).startWorker, (*fixture).runWorker, (*fixture).command}

var (
	// intercepted routes two calls through the fixture, so that a breakage can reach their results.
	intercepted = strings.NewReplacer("fakekafka.Start(", "f.start(", "exec.Command(", "f.command(")
	wholeTest   = regexp.MustCompile(`(?ms)^func Test\w*\(t \*testing\.T\) \{\n(.*)^\}`)
)

// statements returns the block itself, or the body if the block declares a test function.
func statements(b block) block {
	if m := wholeTest.FindStringSubmatchIndex(b.code); m != nil {
		b.line += strings.Count(b.code[:m[2]], "\n")
		b.code = b.code[m[2]:m[3]]
	}
	return b
}

// generate returns a file of this package that fills compiled with one function per run.
func generate(t *testing.T, runs []run) string {
	var body strings.Builder
	for _, r := range runs {
		b := statements(r.block)
		fmt.Fprintf(&body, generated, b, intercepted.Replace(ellipses.ReplaceAllString(b.code, "")))
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", around+body.String(), parser.SkipObjectResolution)
	require.NoError(t, err)
	used := map[string]bool{}
	for n := range ast.Preorder(&ast.File{Name: file.Name, Decls: file.Decls[len(file.Decls)-len(runs):]}) {
		if s, ok := n.(*ast.SelectorExpr); ok {
			used[fmt.Sprint(s.X)] = true
		}
	}
	head := "package docs\n"
	for _, i := range file.Imports {
		if used[path.Base(strings.Trim(i.Path.Value, `"`))] {
			head += "import " + i.Path.Value + "\n"
		}
	}
	return head + body.String()
}

// build compiles this package's tests together with the runs, and returns the path of the binary.
func build(t *testing.T, runs []run) string {
	dir := t.TempDir()
	source, overlay, binary := filepath.Join(dir, "runs.go"), filepath.Join(dir, "overlay.json"), filepath.Join(dir, "runs.exe")
	require.NoError(t, os.WriteFile(source, []byte(generate(t, runs)), 0o600))
	mapping, err := json.Marshal(map[string]any{"Replace": map[string]string{"generated_test.go": source}})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(overlay, mapping, 0o600))
	out, err := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay", overlay, "-o", binary).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return binary
}
