// Package testcache keeps go test from reusing a result that may be out of date.
//
// Go sees the test binary, the environment variables that it reads, and the files of its own module that it opens.
// It does not see other files, other programs, or what a child process reads.
//
// The functions have no form for TestMain, because go test records a test's inputs only during m.Run.
package testcache

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/fakekafka/fakekafka/internal/run/gobuild"
)

// packageDir is the directory of the package under test.
var packageDir = gobuild.Abs(".")

// Disable makes the package's tests run each time. A test calls it if it starts a toolchain or a server.
func Disable(tb testing.TB) {
	tb.Helper()
	if err := gobuild.DisableTestCache(); err != nil {
		tb.Fatalf("disabling the test cache: %v", err)
	}
}

// UseToolchains is for a test whose Java, Python or Node packages are installed once, in the user's cache.
// Its result is reused only if FAKEKAFKA_TOOLCHAINS is set and unchanged. .ci/run sets that variable to the
// versions of those toolchains.
func UseToolchains(tb testing.TB) {
	tb.Helper()
	if os.Getenv("FAKEKAFKA_TOOLCHAINS") == "" {
		Disable(tb)
	}
}

// Input returns path, and makes the package's tests run again after a change to that file, or below
// that directory. The path need not exist.
func Input(path string) string {
	_ = filepath.WalkDir(gobuild.Abs(path), func(file string, _ fs.DirEntry, _ error) error {
		Stat(file) // also if it is missing
		return nil
	})
	return path
}

// Stat makes the size and the time of one file or directory an input. The path must be absolute.
//
// The go command ignores a path that does not begin with the tested module's directory, so the path
// goes through that directory uncleaned.
func Stat(path string) {
	want, err := os.Stat(path)
	rel, _ := filepath.Rel(packageDir, path)
	got, _ := os.Stat(packageDir + string(filepath.Separator) + rel)
	if err == nil && !os.SameFile(got, want) { // it is on another volume, or packageDir contains a symbolic link
		_ = gobuild.DisableTestCache()
	}
}
