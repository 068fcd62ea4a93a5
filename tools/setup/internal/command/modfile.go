package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

var (
	goLine      = regexp.MustCompile(`(?m)^go \S+`)
	goRelease   = regexp.MustCompile(`(?m)^\s*go\s+1\.(\d+)`)
	needsQuotes = regexp.MustCompile(`[\s"'\x60()[\]{},]|/[/*]`)
)

// A modFile is a go.mod or a go.work, as the flag -json of their edit commands prints it.
type modFile struct {
	Module  struct{ Path string }
	Go      string
	Require []requirement
	Exclude []version
	Replace []replacement
	Use     []struct{ DiskPath string }

	dir     string
	release int      // N in the line "go 1.N"
	godebug []string // the settings, as KEY=VALUE
}

type version struct{ Path, Version string }

func (v version) String() string { return strings.TrimSpace(quote(v.Path) + " " + v.Version) }

type requirement struct {
	Path, Version string
	Indirect      bool
}

// A replacement is a replace line. If New has no version, it is a folder.
type replacement struct {
	Old, New version

	copied bool // from the user's files
}

// readModFile parses a file with "go mod edit" or "go work edit", as kind says.
func readModFile(kind, file string) (modFile, error) {
	f := modFile{dir: filepath.Dir(file)}
	text, err := goCommand(f.dir, kind, "edit", "-json", file)
	if err != nil {
		return f, err
	}
	source, err := os.ReadFile(file) // the JSON lacks the godebug lines
	if err != nil {
		return f, err
	}
	f.release, f.godebug = releaseOf(string(source)), godebugSettings(string(source))
	return f, json.Unmarshal(text, &f)
}

// releaseOf returns N for a go.mod with the line "go 1.N".
func releaseOf(goMod string) int {
	match := goRelease.FindStringSubmatch(goMod)
	if match == nil {
		return 16 // as the go command assumes
	}
	n, _ := strconv.Atoi(match[1]) // it has only digits
	return n
}

// resolve returns the absolute form of a folder that the file names.
func (f modFile) resolve(folder string) string {
	if filepath.IsAbs(folder) {
		return folder
	}
	return filepath.Join(f.dir, folder)
}

// quote returns s as a token of a go.mod, in the form that go mod tidy keeps.
func quote(s string) string {
	if needsQuotes.MatchString(s) {
		return strconv.Quote(s)
	}
	return s
}
