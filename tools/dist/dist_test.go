package main

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

const checkout = "../.."

var update = flag.Bool("update", false, "rewrite the license files in "+pythonDir)

// A wheel can only take license files from its project's directory, so they are committed there.
func TestLicenseFilesAreCurrent(t *testing.T) {
	binary.UseGo(t)
	license, err := os.ReadFile(filepath.Join(checkout, "LICENSE"))
	if err != nil {
		t.Fatal(err)
	}
	thirdParty, err := notices(checkout, "./cmd/fakekafka", targets)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string][]byte{"LICENSE": license, noticesFile: thirdParty} {
		file := filepath.Join(checkout, pythonDir, name)
		if *update {
			if err := os.WriteFile(file, want, 0o666); err != nil {
				t.Fatal(err)
			}
		}
		if got, _ := os.ReadFile(file); !bytes.Equal(got, want) {
			t.Errorf("%s/%s is outdated; run: GOWORK=off go -C tools/dist test -run LicenseFiles -update", pythonDir, name)
		}
	}
}

func TestParseVersion(t *testing.T) {
	for text, want := range map[string]string{
		"v1.20.0":       "1.20.0",
		"1.2.3-rc.4":    "1.2.3-rc.4",
		"1.2.3-alpha.0": "1.2.3-alpha.0",
		"1.2.3-beta2":   "1.2.3-beta2",
		"1.2":           "",
		"1.02.3":        "",
		"1.2.3+build":   "",
		"1.2.3-nightly": "",
	} {
		if got, err := parseVersion(text); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %v, %v; want %v", text, got, err, want)
		}
	}
}

func TestWriteArtifactsReplacesOnlyItsOwnFiles(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "fakekafka-notes"), nil, 0o666); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"fakekafka-1.whl", "fakekafka-2.whl"} {
		if err := writeArtifacts(dir, []artifact{{name, nil}}); err != nil {
			t.Fatal(err)
		}
	}
	entries, err := os.ReadDir(dir)
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	if want := []string{"SHA256SUMS", "fakekafka-2.whl", "fakekafka-notes"}; err != nil || !slices.Equal(names, want) {
		t.Errorf("got %v, %v; want %v", names, err, want)
	}
}

func TestModuleWithoutLicenseIsAnError(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "license.go"), nil, 0o666); err != nil {
		t.Fatal(err)
	}
	if names, err := licenseFiles(dir, dir); err == nil {
		t.Errorf("got %v and no error", names)
	}
}
