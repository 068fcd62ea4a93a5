package main

import (
	"go/build"
	"io/fs"
	"iter"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
)

var importable = regexp.MustCompile(`^[A-Za-z0-9][\w.+~-]*$`)

// packagesIn returns the packages of the module in dir, with their folders. Unlike go list, it needs
// none of the module's dependencies.
func packagesIn(dir string) iter.Seq2[string, *build.Package] {
	return func(yield func(string, *build.Package) bool) {
		// The function returns no error, because an unreadable folder merely has no package.
		_ = fs.WalkDir(os.DirFS(dir), ".", func(folder string, entry fs.DirEntry, err error) error {
			if err != nil || !entry.IsDir() {
				return nil
			}
			if folder != "." && !canHavePackages(dir, folder) {
				return fs.SkipDir
			}
			pkg, err := build.ImportDir(filepath.Join(dir, folder), 0)
			if err == nil && len(pkg.GoFiles)+len(pkg.CgoFiles) > 0 && !yield(folder, pkg) {
				return fs.SkipAll
			}
			return nil
		})
	}
}

// hasCommand reports whether the module in dir has a package main.
func hasCommand(dir string) bool {
	for _, pkg := range packagesIn(dir) {
		if pkg.IsCommand() {
			return true
		}
	}
	return false
}

// canHavePackages reports whether the test module can import from a folder of the module in dir.
func canHavePackages(dir, folder string) bool {
	name := path.Base(folder)
	isSpecial := folder == testFolder || slices.Contains([]string{"vendor", "testdata", "node_modules"}, name)
	return !isSpecial && importable.MatchString(name) && !exists(filepath.Join(dir, folder, "go.mod"))
}
