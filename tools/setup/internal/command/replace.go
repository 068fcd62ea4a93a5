package main

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// copiedMark ends each replace line that comes from the user's files. A later run removes such
// a line if its original is gone, and keeps the lines that the user has added.
const copiedMark = "// copied by setup"

// replaceLine matches a directive or an entry of a block. Its groups are the text before the
// module, the left side, and the comment.
var replaceLine = regexp.MustCompile(`^(\s*(?:replace\s+)?)([^/\s].*?)\s*=>\s*(?:"(?:\\.|[^"\\])*")?.*?(\s*//.*)?$`)

// publicModules returns the folders of the modules that users can import.
func publicModules(checkout string) []string {
	folders := []string{".", "realkafka"}
	files, _ := fs.Glob(os.DirFS(checkout), "clients/*/go.mod") // only a bad pattern is an error
	for _, file := range files {
		folders = append(folders, path.Dir(file))
	}
	return folders
}

// replacements returns the replace lines of the test module. The function format converts an
// absolute folder to the form in which it is written.
func (p *project) replacements(format func(string) string) []replacement {
	var lines []replacement
	// Lines are added in the order of precedence. A line without a version covers all versions.
	add := func(earlier []replacement, r replacement) {
		covers := func(e replacement) bool { return e.Old == r.Old || e.Old == version{Path: r.Old.Path} }
		if !slices.ContainsFunc(earlier, covers) {
			lines = append(lines, r)
		}
	}
	addFolder := func(module, dir string, copied bool) {
		add(lines, replacement{version{Path: module}, version{Path: format(dir)}, copied})
	}
	addFolder(p.module.Module.Path, p.module.dir, false)
	for _, folder := range publicModules(p.checkout) {
		addFolder(path.Join(rootModule, folder), filepath.Join(p.checkout, folder), false)
	}
	// go mod tidy ignores workspaces, so the workspace's other modules need lines too.
	for _, sibling := range p.siblings {
		addFolder(sibling.Module.Path, sibling.dir, true)
	}
	for _, file := range append([]modFile{p.workspace, p.module}, p.siblings...) {
		earlier := lines // one file can have lines with and without a version for the same module
		for _, r := range file.Replace {
			isRelativeFolder := r.New.Version == "" && !filepath.IsAbs(r.New.Path)
			if isRelativeFolder {
				r.New.Path = format(file.resolve(r.New.Path))
			}
			r.copied = true
			add(earlier, r)
		}
	}
	return lines
}

// editReplaceLines returns a go.mod that has the wanted lines, and the lines that it has removed and
// added. It edits the text, because go mod edit can neither read nor write a comment.
func editReplaceLines(goMod string, wanted []replacement) (text string, changes []string) {
	newline := "\n"
	if strings.Contains(goMod, "\r\n") {
		newline = "\r\n"
	}
	format := func(prefix string, r replacement, comment string) string {
		if r.copied && !strings.HasSuffix(comment, copiedMark) {
			comment += " " + copiedMark
		}
		return fmt.Sprintf("%s%s => %s%s", prefix, r.Old, r.New, comment)
	}

	var lines []string
	present := map[version]bool{}
	for _, line := range strings.Split(strings.TrimSuffix(strings.ReplaceAll(goMod, "\r\n", "\n"), "\n"), "\n") {
		match := replaceLine.FindStringSubmatch(line)
		if match == nil {
			lines = append(lines, line)
			continue
		}
		prefix, comment := match[1], match[3]
		left := strings.Join(strings.Fields(strings.ReplaceAll(match[2], `"`, "")), " ")
		i := slices.IndexFunc(wanted, func(r replacement) bool { return r.Old.String() == left })
		switch {
		case i >= 0:
			present[wanted[i].Old] = true
			edited := format(prefix, wanted[i], comment)
			if edited != line {
				changes = append(changes, "- "+strings.TrimSpace(line), "+ "+strings.TrimSpace(edited))
			}
			lines = append(lines, edited)
		case strings.HasSuffix(comment, copiedMark):
			changes = append(changes, "- "+strings.TrimSpace(line))
		default:
			lines = append(lines, line)
		}
	}
	for _, r := range wanted {
		if !present[r.Old] {
			added := format("replace ", r, "")
			lines, changes = append(lines, "", added), append(changes, "+ "+added)
		}
	}
	return strings.Join(lines, newline) + newline, changes
}
