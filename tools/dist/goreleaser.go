package main

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"text/template"
)

//go:embed goreleaser.yaml
var goreleaserConfig string

// runGoReleaser builds the command for each target. It returns the binaries by target, and the archives.
func (r *release) runGoReleaser() (binaries map[string][]byte, archives []artifact, err error) {
	dir := filepath.Join(r.tmp, "goreleaser")
	if err := r.prepareGoReleaser(dir); err != nil {
		return nil, nil, err
	}
	// A snapshot needs no tag and is never published. Each go build already uses every core.
	if _, err := run(dir, nil, "goreleaser", "release", "--snapshot", "--parallelism", "1", "--timeout", "2h"); err != nil {
		return nil, nil, err
	}
	index, err := os.ReadFile(filepath.Join(dir, "dist", "artifacts.json"))
	if err != nil {
		return nil, nil, err
	}
	var built []struct{ Name, Path, Type, Goos, Goarch string }
	if err := json.Unmarshal(index, &built); err != nil {
		return nil, nil, err
	}
	binaries = map[string][]byte{}
	for _, b := range built {
		if !filepath.IsAbs(b.Path) {
			b.Path = filepath.Join(dir, b.Path)
		}
		data, err := os.ReadFile(b.Path)
		switch {
		case err != nil:
			return nil, nil, err
		case b.Type == "Binary":
			binaries[target{OS: b.Goos, Arch: b.Goarch}.String()] = data
		case b.Type == "Archive":
			archives = append(archives, artifact{b.Name, data})
		}
	}
	if len(binaries) != len(r.targets) || len(archives) != len(r.targets) {
		return nil, nil, errors.New("GoReleaser did not report one binary and one archive per target")
	}
	return binaries, archives, nil
}

// prepareGoReleaser writes the configuration and the archives' text files to dir.
func (r *release) prepareGoReleaser(dir string) error {
	var config bytes.Buffer
	configErr := template.Must(template.New("").Delims("[[", "]]").Parse(goreleaserConfig)).Execute(&config, map[string]any{
		"Root": r.root, "Version": r.version, "Time": r.time, "Targets": r.targets,
	})
	readme, readmeErr := os.ReadFile(filepath.Join(r.root, "README.md"))
	changelog, changelogErr := os.ReadFile(filepath.Join(r.root, "CHANGELOG.md"))
	if err := errors.Join(configErr, readmeErr, changelogErr, os.MkdirAll(filepath.Join(dir, "text"), 0o777)); err != nil {
		return err
	}
	for name, data := range map[string][]byte{
		"goreleaser.yaml":     config.Bytes(),
		"text/LICENSE":        r.license,
		"text/" + noticesFile: r.notices,
		"text/README.md":      readme,
		"text/CHANGELOG.md":   changelog,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o666); err != nil {
			return err
		}
	}
	return nil
}
