package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A program is a package main of the user's module that uses a Kafka client.
type program struct {
	folder      string // relative to the module, with slashes
	needsKafka3 bool
}

// dir returns the program's folder, relative to the test module.
func (p program) dir() string { return path.Join("..", p.folder) }

// These match the folder of a program.
var (
	auxiliaryFolder = regexp.MustCompile(`(?i)(^|[/_-])(example|sample|demo|tool|script|hack|test|bench|benchmark)s?($|[/_-])`)
	consumerFolder  = regexp.MustCompile(`(?i)consum|worker|processor|subscriber|listener`)
	producerFolder  = regexp.MustCompile(`(?i)produc(er|e\b)|publish`)
)

// comparePrograms puts the likeliest consumer first. Examples and tools are last. A name like
// "consumer" precedes the others, and one like "producer" follows them. Then shallow folders win.
func comparePrograms(a, b program) int {
	rank := func(p program) int {
		rank := 1
		if consumerFolder.MatchString(p.folder) {
			rank = 0
		} else if producerFolder.MatchString(p.folder) {
			rank = 2
		}
		if auxiliaryFolder.MatchString(p.folder) {
			rank += 3
		}
		return rank
	}
	depth := func(p program) int { return strings.Count(p.dir(), "/") }
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(depth(a), depth(b)), cmp.Compare(a.folder, b.folder))
}

// programs returns the module's programs in the order of comparePrograms. A package that fails to
// load is an error only if there is no program, because it may then hide the import of a client.
func (p *project) programs() ([]program, error) {
	if !hasCommand(p.module.dir) {
		return nil, nil // go list could download modules, or fail
	}
	text, err := p.listPackages("-e", "-json=ImportPath,Name,Module,Deps,Error,DepsErrors", "./...")
	if err != nil {
		return nil, err
	}
	var programs []program
	var loadErr error
	for decoder := json.NewDecoder(bytes.NewReader(text)); decoder.More(); {
		var pkg struct {
			ImportPath, Name string
			Module           struct{ Path string }
			Deps             []string
			Error            *struct{ Err string }
			DepsErrors       []*struct{ Err string }
		}
		if err := decoder.Decode(&pkg); err != nil {
			return nil, err
		}
		// In a workspace, the pattern also matches nested modules.
		if pkg.Name != "main" || pkg.Module.Path != p.module.Module.Path {
			continue
		}
		isUnused := func(c client) bool { return !slices.Contains(pkg.Deps, path.Join(c.module, c.folder)) }
		used := slices.DeleteFunc(slices.Clone(clients), isUnused)
		if len(used) > 0 {
			programs = append(programs, program{
				folder:      path.Join(".", strings.TrimPrefix(pkg.ImportPath, pkg.Module.Path)),
				needsKafka3: slices.ContainsFunc(used, func(c client) bool { return c.needsKafka3 }),
			})
		}
		if first := cmp.Or(append(pkg.DepsErrors, pkg.Error)...); first != nil && loadErr == nil {
			loadErr = errors.New(first.Err)
		}
	}
	if len(programs) == 0 {
		return nil, loadErr
	}
	slices.SortFunc(programs, comparePrograms)
	return programs, nil
}

// listPackages runs go list in the user's module, and keeps it from changing any file there.
func (p *project) listPackages(args ...string) ([]byte, error) {
	// Either value of -mod overrides -mod=mod in GOFLAGS.
	mod, work := "-mod=readonly", "off"
	if p.workspace.dir == "" {
		// Before Go 1.14, a module uses its vendor folder only with the flag.
		usesVendor := p.module.release >= 14 || vendorFlag.MatchString(p.goFlags)
		if usesVendor && exists(filepath.Join(p.module.dir, "vendor", "modules.txt")) {
			mod = "-mod=vendor"
		}
	} else {
		// Go adds checksums to go.work.sum even with -mod=readonly, so it gets a copy of the workspace.
		temporary, err := os.MkdirTemp("", "kafkatest-")
		if err != nil {
			return nil, err
		}
		defer os.RemoveAll(temporary)
		if err := writeNew(temporary, p.workspaceCopy()); err != nil {
			return nil, err
		}
		work = filepath.Join(temporary, "go.work")
	}
	cmd := exec.Command("go", append([]string{"list", mod, "-buildvcs=false"}, args...)...)
	cmd.Dir = p.module.dir
	cmd.Env = append(cmd.Environ(), "GOWORK="+work)
	return output(cmd)
}

// workspaceCopy returns the files of the user's workspace with absolute paths, for another folder.
func (p *project) workspaceCopy() []file {
	var text strings.Builder
	fmt.Fprintln(&text, "go", cmp.Or(p.workspace.Go, "1.18")) // as the go command assumes
	for _, use := range p.workspace.Use {
		fmt.Fprintln(&text, "use", quote(p.workspace.resolve(use.DiskPath)))
	}
	for _, r := range p.workspace.Replace {
		if r.New.Version == "" {
			r.New.Path = p.workspace.resolve(r.New.Path)
		}
		fmt.Fprintln(&text, "replace", r.Old, "=>", r.New)
	}
	sums, _ := os.ReadFile(filepath.Join(p.workspace.dir, "go.work.sum")) // it is optional
	return []file{{"go.work", text.String()}, {"go.work.sum", string(sums)}}
}
