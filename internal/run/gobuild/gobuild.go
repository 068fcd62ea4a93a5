// Package gobuild compiles a package main with the go command, for a test.
//
// The executables stay in Go's build cache, where "go run" puts them. All test processes share them,
// a running one is never replaced, and Go removes those that are no longer used.
package gobuild

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"
)

// Executable is a compiled program. Nobody may modify its file.
type Executable struct {
	Path      string
	ModuleDir string
}

// Build compiles the package in dir, which is an absolute path, as "go run" does there with these flags.
func Build(dir string, flags ...string) (Executable, error) {
	defer func(began time.Time) { wallTime.Add(int64(time.Since(began))) }(time.Now())
	if err := checkFolder(dir); err != nil {
		return Executable{}, err
	}
	cache, err := openLocalCache(dir)
	if err != nil {
		return Executable{}, err
	}
	defer cache.close()
	pkg, err := listProgram(cache, dir, flags)
	if err != nil {
		return Executable{}, err
	}
	// Linux cannot start a file that another go command is still writing. A file system without locks
	// only lacks that protection. Other programs rarely share the lock, and there are at most 256 files.
	lock := flock.New(filepath.Join(cache.dir, fmt.Sprintf("fakekafka-%02x.lock", byte(crc32.ChecksumIEEE([]byte(pkg.ImportPath))))))
	_ = lock.Lock()
	defer lock.Close()

	// In place of the program, go runs "go version PATH", which prints the path. A new executable runs
	// from a temporary folder, and from the cache the next time.
	for range 2 {
		printed, err := goWith(cache.variables(), dir, slices.Concat([]string{"run"}, flags, []string{"-exec=go version -json=false", "."}))
		if err != nil {
			return Executable{}, err
		}
		path := printed[:max(strings.LastIndex(printed, ": "), 0)]
		if _, err := os.Stat(path); err == nil {
			return Executable{path, pkg.Module.Dir}, nil
		}
	}
	return Executable{}, fmt.Errorf("go run has not kept the executable in the build cache, %s", cache.dir)
}

// listed is a package as go list prints it.
type listed struct {
	Name, ImportPath string
	Module           struct{ Dir string }
}

func checkFolder(dir string) error {
	info, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return &NoFolderError{dir}
	case err == nil && !info.IsDir():
		return fmt.Errorf("%s is a file; pass the folder of its package", dir)
	}
	return err
}

// listProgram returns the package in dir, which must be a program in a module.
func listProgram(cache localCache, dir string, flags []string) (pkg listed, err error) {
	printed, err := goWith(cache.variables(), dir, slices.Concat([]string{"list"}, flags, []string{"-find", "-json=Name,ImportPath,Module", "."}))
	if err != nil {
		return pkg, err
	}
	switch err := json.Unmarshal([]byte(printed), &pkg); {
	case err != nil:
		return pkg, fmt.Errorf("go list: %w", err)
	case pkg.Name != "main":
		return pkg, fmt.Errorf("%s has package %s; only package main is a program", dir, pkg.Name)
	case pkg.Module.Dir == "":
		return pkg, fmt.Errorf("%s is not in a module", dir)
	}
	return pkg, nil
}

// NoFolderError means that the folder of the package does not exist.
type NoFolderError struct{ dir string }

func (e *NoFolderError) Error() string { return e.dir + " does not exist" }

var wallTime, cpuTime atomic.Int64

// Spent returns the time that the finished calls of Build have taken, and the CPU time of their commands.
func Spent() (wall, cpu time.Duration) {
	return time.Duration(wallTime.Load()), time.Duration(cpuTime.Load())
}

// Go runs the go command in dir, with the environment of the test binary's start. It returns the standard output.
func Go(dir string, args ...string) (string, error) { return goWith(nil, dir, args) }

// goWith is Go with more variables.
func goWith(variables []string, dir string, args []string) (string, error) {
	var stderr bytes.Buffer
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	cmd.Env = slices.Concat(startEnv, []string{"PWD=" + dir, noCacheProgram}, variables)
	stdout, err := cmd.Output()
	if cmd.ProcessState == nil {
		return "", err
	}
	cpuTime.Add(int64(cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()))
	if err != nil {
		return "", fmt.Errorf("the go command failed in %s (%w):\n%s", dir, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return strings.TrimSpace(string(stdout)), nil
}
