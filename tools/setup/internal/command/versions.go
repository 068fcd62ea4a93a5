package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// versionsFile is the format of kafkatest/versions.go.
const versionsFile = `//go:build keepversions

// This import keeps your module in go.mod, so that go mod tidy selects your versions of its
// dependencies. Any of your packages will do. The build tag keeps it out of the tests.

package kafkatest

import _ %q
`

// addOmittedRequirements adds the indirect requirements that a go.mod omits before Go 1.17.
func (p *project) addOmittedRequirements() error {
	if p.module.release >= 17 || len(p.module.Require) == 0 {
		return nil
	}
	text, err := goCommand(p.module.dir, "list", "-m", "-mod=readonly", "-modfile=", "-f", "{{.Path}} {{.Version}}", "all")
	if err != nil {
		return err
	}
	// Many modules of that list provide no package. go.sum has only the hash of their go.mod. The
	// file is missing if all modules are replaced by folders.
	sums, _ := os.ReadFile(filepath.Join(p.module.dir, "go.sum"))
	hashed := map[string]bool{}
	for _, line := range strings.Split(string(sums), "\n") {
		moduleAndVersion, _, _ := strings.Cut(line, " h1:")
		hashed[moduleAndVersion] = true
	}
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n") {
		module, v, _ := strings.Cut(line, " ")
		isListed := slices.ContainsFunc(p.module.Require, func(r requirement) bool { return r.Path == module })
		if hashed[line] && !isListed {
			p.module.Require = append(p.module.Require, requirement{module, v, true})
		}
	}
	return nil
}

// raisedVersions describes each requirement of the user's module that has a higher version in draft.
func (p *project) raisedVersions(draft string, importsUserModule bool) ([]string, error) {
	tidied, err := readModFile("mod", filepath.Join(draft, "go.mod"))
	if err != nil {
		return nil, err
	}
	selected := map[string]string{}
	for _, r := range tidied.Require {
		selected[r.Path] = r.Version
	}
	// A module that no test imports yet has the user's version as its minimum only while the user's
	// module is required. Otherwise a different version could be a lower one.
	if importsUserModule && len(p.module.Require) > 0 {
		args := []string{"list", "-m", "-e", "-mod=readonly", "-modfile=", "-f", "{{.Path}} {{.Version}}"}
		for _, r := range p.module.Require {
			args = append(args, r.Path)
		}
		text, err := goCommand(draft, args...)
		if err != nil {
			return nil, err
		}
		for _, line := range strings.Split(string(text), "\n") {
			module, v, _ := strings.Cut(line, " ")
			selected[module] = v
		}
	}
	var raised []string
	for _, r := range p.module.Require {
		if v := selected[r.Path]; v != "" && v != r.Version {
			raised = append(raised, fmt.Sprintf("%s %s => %s", r.Path, r.Version, v))
		}
	}
	return raised, nil
}

// smallestPackage returns the folder of the module's package with the fewest imports from outside
// the standard library, or "" if it has no package. go mod tidy must download those imports. A
// command counts too, because nothing compiles versions.go.
func smallestPackage(dir string) string {
	best, fewest := "", 0
	for folder, pkg := range packagesIn(dir) {
		count := 0
		for _, imported := range append(append(pkg.Imports, pkg.TestImports...), pkg.XTestImports...) {
			if first, _, _ := strings.Cut(imported, "/"); strings.Contains(first, ".") {
				count++
			}
		}
		if best == "" || count < fewest {
			best, fewest = folder, count
		}
		if fewest == 0 {
			break
		}
	}
	return best
}
