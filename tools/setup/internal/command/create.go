package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var majorVersion = regexp.MustCompile(`^(?:gopkg\.in/.*\.|.*/)(v[1-9]\d*)(?:-unstable)?$`)

// create writes a new test module.
func (p *project) create(out io.Writer) error {
	omittedErr := p.addOmittedRequirements() // the test module can work without them
	c, skipped := p.client()
	test, err := c.firstTest(p.checkout)
	if err != nil {
		return err
	}
	plan := p.planProgramTest(userTests{pkg: testFolder})
	files := append([]file{test}, plan.files...)
	folder := smallestPackage(p.module.dir)
	if folder != "" {
		files = append(files, file{"versions.go", fmt.Sprintf(versionsFile, path.Join(p.module.Module.Path, folder))})
	}
	if err := p.checkFolder(files); err != nil {
		return err
	}

	// The module is resolved in a temporary folder, so that a failed download leaves nothing behind.
	draft, err := os.MkdirTemp("", "kafkatest-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(draft)
	goMod, goSum, err := p.tidy(draft, c, files)
	if err != nil {
		return fmt.Errorf("%w\nNothing was written. Correct the cause, and run this command again", err)
	}
	raised, err := p.raisedVersions(draft, folder != "")
	if err != nil {
		return err
	}

	goMod, _ = editReplaceLines(goMod, p.replacements(p.relative))
	p.keepNeededGodebug()
	if err := p.dropRejectedGodebug(goMod); err != nil {
		return err
	}
	goMod = withGodebug(goMod, p.module.godebug)
	files = append(files, p.workFile(goMod)...)
	// go.mod is last, because it marks the module as complete for the next run.
	if err := p.write(append(files, file{"go.sum", goSum}, file{"go.mod", goMod})); err != nil {
		return err
	}

	fmt.Fprintf(out, "Created kafkatest with a first test for %s.\n", c.name)
	for _, reason := range skipped {
		fmt.Fprintln(out, "Warning: it has no test for", reason)
	}
	printList(out, "It uses newer versions than your go.mod, which is unchanged:", raised)
	if omittedErr != nil {
		fmt.Fprintf(out, "Setup cannot check the versions of the modules that your go.mod omits: %v\n", omittedErr)
	}
	p.reportGodebug(out, releaseOf(goMod))
	plan.report(out)
	return nil
}

// checkFolder fails if the test module would take Go files away from the user's module. It accepts
// the names of ours, which an interrupted run may have left. writeNew compares their contents.
func (p *project) checkFolder(ours []file) error {
	info, err := os.Stat(p.testDir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.IsDir():
		return fmt.Errorf("%s is not a folder; rename it, and run this command again", p.testDir)
	}
	return fs.WalkDir(os.DirFS(p.testDir), ".", func(name string, _ fs.DirEntry, err error) error {
		isOurs := slices.ContainsFunc(ours, func(f file) bool { return f.name == name })
		if path.Ext(name) == ".go" && !isOurs {
			return fmt.Errorf("%s already has %s, which belongs to your module; rename the folder, and run this command again", p.testDir, name)
		}
		return err
	})
}

// tidy writes the test module to draft, and returns its go.mod and go.sum after go mod tidy.
func (p *project) tidy(draft string, c client, sources []file) (goMod, goSum string, err error) {
	ours, err := os.ReadFile(filepath.Join(p.checkout, "go.mod"))
	if err != nil {
		return "", "", err
	}
	name, major := p.module.Module.Path, "v0"
	if match := majorVersion.FindStringSubmatch(name); match != nil {
		major = match[1]
	}
	// The draft has another module path. Go would find the real path in the user's module too, if an
	// interrupted run has left Go files without a go.mod.
	const draftSuffix = "-draft"
	testModule := name + "/" + testFolder
	goMod = fmt.Sprintf("module %s\n\n%s\n\n", testModule+draftSuffix, goLine.Find(ours))
	// With these requirements, the client has the user's version or the adapter's minimum. Without
	// them, go mod tidy would select the newest version.
	goMod += fmt.Sprintf("require (\n%s %s.0.0\n%s v0.0.0\n)\n", name, major, path.Join(rootModule, c.adapter))
	for _, v := range p.module.Exclude {
		goMod += fmt.Sprintf("\nexclude %s\n", v)
	}
	goMod, _ = editReplaceLines(goMod, p.replacements(filepath.Clean))
	if err := writeNew(draft, append([]file{{"go.mod", goMod}}, sources...)); err != nil {
		return "", "", err
	}
	if _, err := goCommand(draft, "mod", "tidy", "-modfile="); err != nil { // overrides GOFLAGS
		return "", "", err
	}
	mod, modErr := os.ReadFile(filepath.Join(draft, "go.mod"))
	sum, sumErr := os.ReadFile(filepath.Join(draft, "go.sum"))
	goMod = strings.Replace(string(mod), testModule+draftSuffix, testModule, 1)
	return goMod, string(sum), errors.Join(modErr, sumErr)
}
