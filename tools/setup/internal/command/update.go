package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// update brings an existing test module up to date, and reports whether it needs go mod tidy.
func (p *project) update(out io.Writer) (bool, error) {
	changed, err := p.updateModFiles(out)
	if err != nil {
		return false, err
	}
	needsTidy, err := p.addProgramTest(out)
	return changed || needsTidy, err
}

// updateModFiles rewrites the replace lines, and reports whether any has changed.
func (p *project) updateModFiles(out io.Writer) (bool, error) {
	name := filepath.Join(p.testDir, "go.mod")
	if _, err := readModFile("mod", name); err != nil { // editReplaceLines needs a valid file
		return false, err
	}
	old, err := os.ReadFile(name)
	if err != nil {
		return false, err
	}
	if !strings.Contains(string(old), rootModule) {
		return false, fmt.Errorf("%s belongs to a module that does not use fakekafka; rename its folder", name)
	}
	p.keepNeededGodebug()
	if err := p.dropRejectedGodebug(string(old)); err != nil {
		return false, err
	}
	// Go cannot run the tests without this file if the user has created a workspace since the first run.
	if work := p.workFile(string(old)); work != nil {
		if err := p.write(work); err != nil {
			return false, err
		}
		fmt.Fprintln(out, "Created kafkatest/go.work, because your workspace does not use the test module.")
	}
	p.reportMissingGodebug(out, "go.mod", p.module.godebug)
	p.reportMissingGodebug(out, "go.work", p.godebugSource().godebug)
	text, changes := editReplaceLines(string(old), p.replacements(p.relative))
	if len(changes) == 0 {
		fmt.Fprintln(out, "The replace lines in kafkatest/go.mod are up to date.")
		return false, nil
	}
	if err := replaceFile(name, text); err != nil {
		return false, err
	}
	printList(out, "Updated the replace lines in kafkatest/go.mod:", changes)
	return true, nil
}
