package fakekafka

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/run/gobuild"
	"github.com/fakekafka/fakekafka/internal/run/goroutines"
	"github.com/fakekafka/fakekafka/internal/run/supervisor"
)

// Program is a compiled package main, which [Build] returns. It is safe for concurrent use.
type Program struct {
	path, dir string
	env       []string
	hasRace   bool // it has the race detector
	log       *programLog
	err       error // why its commands cannot start
}

// Build compiles the package main in a folder, for [Cluster.Exec]. The folder is relative to that of the
// test, as in "../cmd/billing". If the program does not compile, Build ends the test with the compiler's text.
//
//	billing := fakekafka.Build(t, "../cmd/billing")
//	k.Exec("worker", func(p *fakekafka.Process) *exec.Cmd {
//		return billing.Env("KAFKA_BROKER=" + p.Bootstrap()).Command("-verbose")
//	})
//
// A test binary compiles each program once, so every test can call Build. Call it before Exec, and not in
// the function of Exec. It compiles as "go run" does in that folder, with the versions and the vendor folder
// of the program's module. It adds the test's -tags and -race, and ignores a test's Setenv and Chdir.
// The executable stays in Go's local build cache, so the build does not use GOCACHEPROG.
//
// If the variable GOCOVERDIR names a folder, the program writes its coverage there.
//
// go test does not cache the result of a package whose tests have called Build. Build does not work with
// the build tag faketime.
func Build(tb testing.TB, dir string) *Program {
	tb.Helper()
	if goroutines.CallerHasLabel() { // the test's waits would expire while the compiler runs
		return &Program{err: fmt.Errorf("Build(%q) was called inside the function of Exec or Go; call it before Exec", dir)}
	}
	program, err := builds.get(dir)
	if err != nil {
		tb.Fatalf("fakekafka: Build(%q): %v", dir, err)
	}
	if testing.CoverMode() != "" && coverageFolder() == "" {
		tb.Log("fakekafka: go test -cover does not measure a program; omit that flag, and set GOCOVERDIR to a folder")
	}
	program.log = newProgramLog(tb)
	return &program
}

// Env returns a copy of the program whose commands have more variables. Each has the form "KEY=value".
// They take precedence over those of [Cluster.Exec], even if the value is empty. A value that equals the
// test's own counts as inherited, so that os.Environ() cannot lead the program to another broker.
func (p *Program) Env(variables ...string) *Program {
	added := *p
	added.env = slices.Concat(p.env, variables)
	for i, v := range variables {
		if strings.Index(v, "=") < 1 && added.err == nil { // the error omits the text, which may be a secret
			added.err = fmt.Errorf("argument %d of Env does not have the form KEY=value", i+1)
		}
	}
	return &added
}

// Command returns a new command that runs the program in the folder of its module. The program gets the
// test's environment, and the variables of [Program.Env].
//
// Its output goes to the test's log. [Cluster.Exec] begins each line with the name of the process, and
// logs up to 1 MiB for each start.
func (p *Program) Command(args ...string) *exec.Cmd {
	if p.err != nil {
		return &exec.Cmd{Err: p.err}
	}
	cmd := exec.Command(p.path, args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = p.dir, p.log, p.log
	cmd.Env = append(cmd.Environ(), p.env...)
	if p.hasRace {
		supervisor.ExitAtRace(cmd)
	}
	return cmd
}

// buildCache has the results of Build by absolute folder.
type buildCache struct {
	mu       sync.Mutex
	programs map[string]func() (Program, error)
	paths    map[string]bool // of the executables
}

var builds = buildCache{programs: map[string]func() (Program, error){}, paths: map[string]bool{}}

func (c *buildCache) get(dir string) (Program, error) {
	switch {
	case faketime.Enabled:
		return Program{}, errors.New(`a child process cannot share the clock of the build tag faketime; begin the test's file with "//go:build !faketime"`)
	case dir == "":
		return Program{}, errors.New("the path is empty")
	}
	absolute := gobuild.Abs(dir)
	c.mu.Lock()
	if c.programs[absolute] == nil {
		c.programs[absolute] = sync.OnceValues(func() (Program, error) { return compile(absolute) })
	}
	result := c.programs[absolute]
	c.mu.Unlock()

	program, err := result()
	if _, isMissing := errors.AsType[*gobuild.NoFolderError](err); isMissing {
		err = fmt.Errorf("%w; pass the package's folder, relative to that of the test%s", err, similarFolder(dir))
	}
	if err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.paths[program.path] = true
	}
	return program, err
}

// has reports whether a command is that of a Program.
func (c *buildCache) has(cmd *exec.Cmd) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.paths[cmd.Path]
}

// similarFolder returns a clause if dir is relative to the parent of the test's folder, or else "".
func similarFolder(dir string) string {
	inParent := filepath.Join("..", dir)
	if _, err := os.Stat(gobuild.Abs(inParent)); err != nil || filepath.IsAbs(dir) {
		return ""
	}
	return fmt.Sprintf("; did you mean %q?", filepath.ToSlash(inParent))
}

func compile(dir string) (program Program, err error) {
	if err := gobuild.DisableTestCache(); err != nil {
		return program, fmt.Errorf("cannot keep go test from caching this result; pass -count=1: %w", err)
	}
	flags := gobuild.TestFlags()
	program.hasRace = slices.Contains(flags, "-race=true")
	if folder := coverageFolder(); folder != "" {
		folder = gobuild.Abs(folder) // the program has another working directory
		if err := os.MkdirAll(folder, 0o777); err != nil {
			return program, fmt.Errorf("GOCOVERDIR: %w", err)
		}
		// A program with the mode "set" could not share a folder with one that has -race.
		flags = append(flags, "-covermode="+cmp.Or(testing.CoverMode(), "atomic"))
		program.env = []string{"GOCOVERDIR=" + folder}
	}
	executable, err := gobuild.Build(dir, flags...)
	program.path, program.dir = executable.Path, executable.ModuleDir
	return program, err
}

// coverageFolder returns the folder in which the user collects coverage, or "".
func coverageFolder() string {
	variable := os.Getenv("GOCOVERDIR")
	if testing.CoverMode() == "" {
		return variable
	}
	// go test -cover sets both to a folder that it deletes, and reports only the test's own data there.
	if flag := gobuild.TestFlag("gocoverdir"); flag != variable {
		return flag
	}
	return ""
}
