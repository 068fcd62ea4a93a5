package compose

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/compose-spec/compose-go/v2/cli"
	"go.yaml.in/yaml/v4"

	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

// findFiles returns absolute paths. As in Compose, an override file is read by itself only if the
// main file is not named.
func findFiles(given []string, log *slog.Logger) (paths []string, _ error) {
	for _, path := range given {
		if path == "" { // probably an unset shell variable
			return nil, errors.New("the path is empty")
		}
		path, err := filepath.Abs(path)
		if err != nil {
			return nil, err
		}
		if info, err := os.Stat(path); err != nil || !info.IsDir() {
			paths = append(paths, path)
			continue
		}
		main := firstFile(path, cli.DefaultFileNames)
		if main == "" {
			return nil, fmt.Errorf("%s has none of %s", path, strings.Join(cli.DefaultFileNames, ", "))
		}
		paths = append(paths, main)
		if override := firstFile(path, cli.DefaultOverrideFileNames); override != "" {
			paths = append(paths, override)
		}
	}
	if dir, name := filepath.Split(paths[0]); len(paths) == 1 && slices.Contains(cli.DefaultFileNames, name) {
		if override := firstFile(dir, cli.DefaultOverrideFileNames); override != "" {
			log.Warn(filepath.Base(override) + " is not read; give it with another -compose, or give the directory")
		}
	}
	return paths, nil
}

func firstFile(dir string, names []string) string {
	for _, name := range names {
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			return filepath.Join(dir, name)
		}
	}
	return ""
}

// readComposeFile returns a file's content in UTF-8, and reports whether it was saved as that.
func readComposeFile(path string) (_ []byte, wasUTF8 bool, _ error) {
	data, err := textfile.Read(path, maxFileBytes>>20)
	if err != nil {
		return nil, false, err
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return nil, false, fmt.Errorf("%s: %w", path, err)
	}
	return []byte(text), utf8.Valid(data), nil
}

// servicesOf returns the mapping of the services. In the version 1 layout, that is top itself.
func servicesOf(top *yaml.Node) *yaml.Node {
	services := child(top, "services")
	if services == nil && child(top, "include") == nil && slices.ContainsFunc(entries(top), func(e entry) bool {
		return child(e.value, "image") != nil || child(e.value, "build") != nil
	}) {
		return top
	}
	return services
}

// isWorkflow reports whether a document is a GitHub Actions workflow. Compose files can have jobs
// too, but not with these attributes.
func isWorkflow(top *yaml.Node) bool {
	return child(top, "services") == nil && slices.ContainsFunc(entries(child(top, "jobs")), func(job entry) bool {
		return cmp.Or(child(job.value, "runs-on"), child(job.value, "steps"), child(job.value, "uses")) != nil
	})
}

// fromVersion1 converts a document in the version 1 layout.
func fromVersion1(top *yaml.Node) (map[string]any, error) {
	var services map[string]any
	if err := top.Decode(&services); err != nil {
		return nil, err
	}
	for name, value := range services {
		if s, ok := value.(map[string]any); !ok || strings.HasPrefix(name, "x-") {
			delete(services, name)
		} else if s["net"] != nil {
			s["network_mode"] = s["net"]
		}
	}
	return map[string]any{"services": services}, nil
}
