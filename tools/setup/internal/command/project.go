package main

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
)

// A project is the user's module and its surroundings.
type project struct {
	module   modFile
	checkout string
	testDir  string
	goFlags  string
	hasCgo   bool

	written         []file   // by this run
	rejectedGodebug []string // the user's lines that the test module cannot have
	keptGodebug     []string // the lines that override the user's

	workspace     modFile   // empty unless it uses the module
	siblings      []modFile // the other modules of that workspace
	needsWorkFile bool      // a workspace would reject the test module
}

func loadProject(dir, checkout string) (*project, error) {
	goMod := filepath.Join(dir, "go.mod")
	if !exists(goMod) {
		return nil, fmt.Errorf(`%s has no go.mod; run this command beside your go.mod, or first run "go mod init example.com/NAME"`, dir)
	}
	module, err := readModFile("mod", goMod)
	if err != nil {
		return nil, err
	}
	name := module.Module.Path
	isTestModule := path.Base(name) == testFolder && exists(filepath.Join(dir, "..", "go.mod"))
	switch {
	case name == "":
		return nil, fmt.Errorf("%s has no module line", goMod)
	case strings.HasPrefix(name+"/", rootModule+"/"):
		return nil, fmt.Errorf("%s is fakekafka's own module; run this command beside your go.mod", dir)
	case isTestModule:
		return nil, fmt.Errorf("%s is the test module; run this command in its parent folder", dir)
	}

	// This command must see the user's GOWORK, which goCommand turns off.
	cmd := exec.Command("go", "env", "-json", "GOWORK", "GOFLAGS", "CGO_ENABLED")
	cmd.Dir = dir
	text, err := output(cmd)
	if err != nil {
		return nil, err
	}
	var env struct {
		GOWORK, GOFLAGS string
		Cgo             string `json:"CGO_ENABLED"`
	}
	if err := json.Unmarshal(text, &env); err != nil {
		return nil, err
	}
	p := &project{
		module: module, checkout: checkout, testDir: filepath.Join(dir, testFolder),
		goFlags: env.GOFLAGS, hasCgo: env.Cgo == "1",
	}
	if env.GOWORK == "" || env.GOWORK == "off" {
		return p, nil
	}
	return p, p.loadWorkspace(env.GOWORK)
}

func (p *project) loadWorkspace(file string) error {
	workspace, err := readModFile("work", file)
	if err != nil {
		return err
	}
	p.needsWorkFile = true
	usesModule := false
	var others []string
	for _, use := range workspace.Use {
		dir := workspace.resolve(use.DiskPath)
		switch {
		case sameFile(dir, p.module.dir):
			usesModule = true
		case sameFile(dir, p.testDir):
			p.needsWorkFile = false
		default:
			others = append(others, dir)
		}
	}
	if !usesModule {
		return nil
	}
	p.workspace = workspace
	for _, dir := range others {
		sibling, err := readModFile("mod", filepath.Join(dir, "go.mod"))
		if err != nil {
			return err
		}
		p.siblings = append(p.siblings, sibling)
	}
	return nil
}

// workFile returns the test module's go.work, if it needs one. Adding the test module to the user's
// workspace instead would raise the versions of all its modules.
func (p *project) workFile(goMod string) []file {
	if !p.needsWorkFile || exists(filepath.Join(p.testDir, "go.work")) {
		return nil
	}
	return []file{{"go.work", withGodebug(goLine.FindString(goMod)+"\n\nuse .\n", p.godebugSource().godebug)}}
}

// relative returns the path from the test module to dir, with slashes so that it works on every system.
func (p *project) relative(dir string) string {
	// "go -C kafkatest" starts from the real folder of the module, so a path that leaves the module
	// may not go back through a symbolic link.
	from := p.module.dir
	rel, err := filepath.Rel(from, dir)
	realFrom, fromErr := filepath.EvalSymlinks(from)
	realDir, dirErr := filepath.EvalSymlinks(dir)
	bothExist := fromErr == nil && dirErr == nil
	if bothExist && !sameFile(filepath.Join(realFrom, rel), dir) {
		rel, err = filepath.Rel(realFrom, realDir)
	}
	switch {
	case err != nil:
		return dir // on another volume of Windows
	case rel == ".":
		return "../"
	}
	return "../" + filepath.ToSlash(rel)
}
