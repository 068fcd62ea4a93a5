package gobuild

import (
	"flag"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
)

// This file has what a program's build needs from the test binary, and from the go command that runs it.

// All tests share a build, so no test's Chdir or Setenv may change it.
var (
	startDir, _ = os.Getwd()
	startEnv    = os.Environ()
)

// WasSetAtStart reports whether the test binary has inherited an entry of an environment, unlike one from Setenv.
func WasSetAtStart(entry string) bool { return slices.Contains(startEnv, entry) }

// Abs returns the absolute form of a path that is relative to the test's folder.
func Abs(path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(startDir, path)
}

// TestFlags returns the flags of the test binary that also apply to the programs that it tests.
func TestFlags() (flags []string) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil
	}
	for _, s := range info.Settings {
		if s.Key == "-race" || s.Key == "-tags" {
			flags = append(flags, s.Key+"="+s.Value)
		}
	}
	return flags
}

// TestFlag returns the value of a flag of package testing, or "".
func TestFlag(name string) string {
	if f := flag.Lookup("test." + name); f != nil {
		return f.Value.String()
	}
	return ""
}

// DisableTestCache keeps go test from caching the result of this test binary.
//
// A test could instead read the program's source, so that Go tracks it. But Go looks at such files only
// after the test has ended, and would then accept an edit that was made meanwhile. It would also miss
// the files and the variables that the program reads.
//
// Go caches a result only with a valid log of the test's inputs. This function removes the log's header.
func DisableTestCache() error {
	log := TestFlag("testlogfile")
	if log == "" { // the go command has not asked for one
		return nil
	}
	const beyondTheBuffer = 16 << 10
	os.Getenv(strings.Repeat("_", beyondTheBuffer)) // its entry makes package testing write the header
	return os.Truncate(log, 0)
}
