package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

const updatePins = "run: tools/modules/newest -update"

func TestPinsCoverTheRootModule(t *testing.T) {
	for _, gap := range pinGaps(readModule(t, "go.mod"), readModule(t, pinsFile)) {
		t.Errorf("%s: %s; %s", pinsFile, gap, updatePins)
	}
	if _, err := run(checkout, nil, "go", "mod", "tidy", "-diff", usePins); err != nil {
		t.Errorf("%s is not tidy; %s\n%v", pinsFile, updatePins, err)
	}
}

func TestToolboxAgreesWithPins(t *testing.T) {
	const format = "{{with .Module}}{{.Path}}@{{.Version}}{{end}}"
	out, err := run(".", nil, "go", "list", "-deps", "-f", format, "./toolbox")
	if err != nil {
		t.Fatal(err)
	}
	pinned := requiredVersions(readModule(t, pinsFile))
	for module := range strings.FieldsSeq(string(out)) {
		path, version, _ := strings.Cut(module, "@")
		if want, ok := pinned[path]; ok && version != want {
			t.Fatalf("the toolbox links %s, but %s has %s; %s", module, pinsFile, want, updatePins)
		}
	}
}

func TestPinGaps(t *testing.T) {
	pins := parseModule(t, "go 1.26.0\nrequire a v1.10.0")
	for root, want := range map[string][]string{
		"go 1.26.0\nrequire a v1.9.0":              nil,
		"go 1.26.0\nrequire a v1.10.0":             nil,
		"go 1.26.0\nrequire b v1.0.0 // indirect":  nil,
		"go 1.26.0\nrequire b v1.0.0":              {"b is missing"},
		"go 1.26.0\nrequire a v1.11.0 // indirect": {"a v1.10.0 is below the minimum v1.11.0"},
		"go 1.27.0": {"the Go version is 1.26.0 instead of 1.27.0"},
	} {
		if got := pinGaps(parseModule(t, root), pins); !slices.Equal(got, want) {
			t.Errorf("%q: got %q; want %q", root, got, want)
		}
	}
}

// pinGaps describes each requirement of root that pins does not meet. An indirect requirement may
// be absent, because a newer release can drop a dependency.
func pinGaps(root, pins *modfile.File) (gaps []string) {
	if got, want := pins.Go.Version, root.Go.Version; got != want {
		gaps = append(gaps, fmt.Sprintf("the Go version is %s instead of %s", got, want))
	}
	pinned := requiredVersions(pins)
	for _, r := range root.Require {
		path, minimum := r.Mod.Path, r.Mod.Version
		version, ok := pinned[path]
		switch {
		case !ok && !r.Indirect:
			gaps = append(gaps, path+" is missing")
		case ok && semver.Compare(version, minimum) < 0:
			gaps = append(gaps, fmt.Sprintf("%s %s is below the minimum %s", path, version, minimum))
		}
	}
	return gaps
}

func requiredVersions(file *modfile.File) map[string]string {
	versions := map[string]string{}
	for _, r := range file.Require {
		versions[r.Mod.Path] = r.Mod.Version
	}
	return versions
}

func readModule(t *testing.T, name string) *modfile.File {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(checkout, name))
	if err != nil {
		t.Fatal(err)
	}
	return parseModule(t, string(data))
}

func parseModule(t *testing.T, text string) *modfile.File {
	t.Helper()
	file, err := modfile.Parse("go.mod", []byte(text), nil)
	if err != nil {
		t.Fatal(err)
	}
	return file
}
