// Package binary provides the built fakekafka command to tests.
package binary

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/fakekafka/fakekafka/internal/run/gobuild"
	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

// packageDir is the directory of the package under test.
var packageDir = gobuild.Abs(".")

var find = sync.OnceValues(func() (string, error) {
	testcache.Input("testdata") // the command may read it
	if path := os.Getenv("FAKEKAFKA_BIN"); path != "" {
		if !filepath.IsAbs(path) {
			return "", fmt.Errorf("FAKEKAFKA_BIN must be an absolute path, not %q", path)
		}
		testcache.Stat(path)
		_, err := os.Stat(path)
		return path, err
	}
	for dir := packageDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		command := filepath.Join(dir, "cmd", "fakekafka")
		if _, err := os.Stat(command); err == nil {
			return build(command)
		}
	}
	return "", fmt.Errorf("no directory above %q contains cmd/fakekafka", packageDir)
})

// Path returns the path of the command: FAKEKAFKA_BIN if that is set, and otherwise a file in Go's
// build cache, which all test processes share. The caller must not modify the file.
//
// A change to the command or to the caller's testdata invalidates its cached test result. There is no
// form for TestMain, because go test records a test's inputs only during m.Run.
func Path(tb testing.TB) string {
	tb.Helper()
	path, err := find()
	if err != nil {
		tb.Fatalf("fakekafka binary: %v", err)
	}
	return path
}

// sources is a template for go list. A package's directory is listed so that new files count.
const sources = `{{if and .Module .Module.Main}}{{.Module.GoMod}}
{{.Dir}}
{{range .GoFiles}}{{$.Dir}}/{{.}}
{{end}}{{range .EmbedFiles}}{{$.Dir}}/{{.}}
{{end}}{{end}}`

// build returns the cached executable of the main package in dir.
func build(dir string) (string, error) {
	files, err := gobuild.Go(dir, "list", "-deps", "-f", sources)
	if err != nil {
		return "", err
	}
	for file := range strings.Lines(files) {
		if file = strings.TrimSpace(file); file != "" {
			testcache.Stat(file)
		}
	}
	executable, err := gobuild.Build(dir)
	return executable.Path, err
}
