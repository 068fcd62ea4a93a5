package main

import (
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	lineComment = regexp.MustCompile(`//.*`)

	// godebugLines matches a directive or a block, without comments. One group has its settings.
	godebugLines = regexp.MustCompile(`(?m)^\s*godebug(?:\s*\(([^)]*)\)|[ \t]+(\S+))`)
)

// godebugSettings returns the settings in the godebug lines of a go.mod or a go.work.
func godebugSettings(text string) []string {
	var settings []string
	for _, match := range godebugLines.FindAllStringSubmatch(lineComment.ReplaceAllString(text, ""), -1) {
		settings = append(settings, strings.Fields(match[1]+match[2])...)
	}
	return settings
}

// godebugSource returns the file from which Go takes the GODEBUG defaults of the user's module.
func (p *project) godebugSource() modFile {
	if p.workspace.dir != "" {
		return p.workspace
	}
	return p.module
}

// keepNeededGodebug overrides the user's settings if they select the ServeMux of Go 1.21. The routes of
// the HTTP API and the schema registry have methods and wildcards, which it lacks.
func (p *project) keepNeededGodebug() {
	const needed = "httpmuxgo121=0"
	hasKey := func(s string) bool { return strings.HasPrefix(s, "httpmuxgo121=") }
	isOlderDefault := func(s string) bool {
		v, isDefault := strings.CutPrefix(s, "default=go")
		return isDefault && releaseOf("go "+v) < 22
	}
	for _, f := range []*modFile{&p.module, &p.workspace} {
		differs := slices.ContainsFunc(f.godebug, hasKey) || slices.ContainsFunc(f.godebug, isOlderDefault)
		if differs && !slices.Contains(f.godebug, needed) {
			f.godebug = append(slices.DeleteFunc(f.godebug, hasKey), needed)
			p.keptGodebug = []string{"godebug " + needed}
		}
	}
}

// dropRejectedGodebug moves the settings that the toolchain of the test module rejects to
// rejectedGodebug. The user's module may have an older toolchain, whose settings Go has removed since.
func (p *project) dropRejectedGodebug(goMod string) error {
	probe, err := os.MkdirTemp("", "kafkatest-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(probe)
	for _, f := range []*modFile{&p.module, &p.workspace} {
		var accepted []string
		for _, setting := range f.godebug {
			text := withGodebug("module probe\n"+goLine.FindString(goMod)+"\n", []string{setting})
			if err := os.WriteFile(filepath.Join(probe, "go.mod"), []byte(text), 0o666); err != nil {
				return err
			}
			if _, err := goCommand(probe, "list", "-m", "-mod=mod", "-modfile="); err != nil {
				p.rejectedGodebug = append(p.rejectedGodebug, "godebug "+setting)
			} else {
				accepted = append(accepted, setting)
			}
		}
		f.godebug = accepted
	}
	return nil
}

// withGodebug returns a go.mod or a go.work with a godebug line for each setting after its go line.
func withGodebug(text string, settings []string) string {
	return goLine.ReplaceAllStringFunc(text, func(lines string) string {
		for _, setting := range settings {
			lines += "\n\ngodebug " + setting
		}
		return lines
	})
}

// reportGodebug prints how the GODEBUG defaults of a new test module differ from the user's.
func (p *project) reportGodebug(out io.Writer, release int) {
	printList(out, "Its Go release rejects these lines, so it omits them:", p.rejectedGodebug)
	printList(out, "It overrides your settings with these lines, because fakekafka needs them:", p.keptGodebug)
	source := p.godebugSource()
	selectsDefaults := slices.ContainsFunc(source.godebug, func(s string) bool { return strings.HasPrefix(s, "default=") })
	if source.release < release && !selectsDefaults {
		fmt.Fprintf(out, "It has the GODEBUG defaults of Go 1.%d, and not those of your go line.\n", release)
	}
}

// reportMissingGodebug prints the user's settings that a file of an existing test module lacks.
// Adding them could fail tests that pass, and the user may have removed them for that reason.
func (p *project) reportMissingGodebug(out io.Writer, name string, settings []string) {
	text, err := os.ReadFile(filepath.Join(p.testDir, name))
	if err != nil {
		return // only a workspace needs go.work
	}
	present := godebugSettings(string(text))
	var missing []string
	for _, setting := range settings {
		if !slices.Contains(present, setting) {
			missing = append(missing, "godebug "+setting)
		}
	}
	printList(out, path.Join(testFolder, name)+" lacks these lines, which a new test module would have:", missing)
}
