package main

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const noticesFile = "THIRD_PARTY_LICENSES.txt"

var licenseName = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)([-_][\w-]+)?(\.(txt|md|libyaml))?$`)

// notices returns the license texts of Go and of the modules that a package links on any of the
// targets. It fails if a module has none.
func notices(moduleDir, pkg string, targets []target) ([]byte, error) {
	files := map[string]string{} // paths by title
	for _, t := range targets {
		const format = "{{with .Module}}{{if .Version}}{{.Path}}@{{.Version}}\t{{.Dir}}\t{{$.Dir}}{{end}}{{end}}"
		out, err := run(moduleDir, t.goEnv(), "go", "list", "-deps", "-f", format, pkg)
		if err != nil {
			return nil, err
		}
		for line := range strings.Lines(string(out)) {
			fields := strings.Split(strings.TrimSpace(line), "\t")
			if len(fields) != 3 || strings.HasPrefix(fields[0], "github.com/fakekafka/fakekafka@") {
				continue
			}
			found, err := licenseFiles(fields[1], fields[2])
			if err != nil {
				return nil, fmt.Errorf("%s: %w", fields[0], err)
			}
			for _, name := range found {
				files[path.Join(fields[0], filepath.ToSlash(name))] = filepath.Join(fields[1], name)
			}
		}
	}
	out, err := run(moduleDir, nil, "go", "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	goroot := strings.TrimSpace(string(out))
	files["Go"] = filepath.Join(goroot, "LICENSE")

	text := []byte("This program includes the following software.\n")
	for _, title := range slices.Sorted(maps.Keys(files)) {
		data, err := os.ReadFile(files[title])
		if err != nil {
			return nil, fmt.Errorf("license of %s: %w", title, err)
		}
		text = fmt.Appendf(text, "\n%s\n%s\n\n%s\n", strings.Repeat("=", 80), title, bytes.TrimRight(data, "\r\n"))
	}
	return text, nil
}

// licenseFiles returns the license files from a package's directory up to its module's, relative
// to the module. A package that was copied from another project keeps its own license.
func licenseFiles(moduleDir, packageDir string) (names []string, err error) {
	dir, err := filepath.Rel(moduleDir, packageDir)
	if err != nil {
		return nil, err
	}
	for ; ; dir = filepath.Dir(dir) {
		entries, err := os.ReadDir(filepath.Join(moduleDir, dir))
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if !e.IsDir() && licenseName.MatchString(e.Name()) {
				names = append(names, filepath.Join(dir, e.Name()))
			}
		}
		if dir == "." {
			break
		}
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("no license file in %s", moduleDir)
	}
	return names, nil
}
