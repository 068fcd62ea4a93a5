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
)

// packageDir is the directory of the package under test.
var packageDir = gobuild.Abs(".")

var find = sync.OnceValues(func() (string, error) {
	if path := os.Getenv("FAKEKAFKA_BIN"); path != "" {
		if !filepath.IsAbs(path) {
			return "", fmt.Errorf("FAKEKAFKA_BIN must be an absolute path, not %q", path)
		}
		return path, dependOn(path)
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
// A change to the command invalidates the caller's cached test result. There is no form for
// TestMain, because go test records a test's inputs only during m.Run.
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
		if err := dependOn(strings.TrimSpace(file)); err != nil {
			return "", err
		}
	}
	executable, err := gobuild.Build(dir)
	return executable.Path, err
}

// dependOn makes file an input of the cached test result. The go command ignores a path that does
// not begin with the tested module's directory, so the path goes through that directory uncleaned.
func dependOn(file string) error {
	if rel, err := filepath.Rel(packageDir, file); err == nil {
		if _, err := os.Stat(packageDir + string(filepath.Separator) + rel); err == nil {
			return nil
		}
	}
	_, err := os.Stat(file) // on another volume, or packageDir contains a symbolic link
	return err
}
