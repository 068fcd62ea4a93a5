package compose

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/paths"
	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v4"
)

// This file follows include and extends to the files that the loader will read.

// cheapSteps is roughly how many values the loader copies or compares in the time in which it
// validates one.
const cheapSteps = 100

// scope is the main project or an included one.
type scope struct {
	dir       string // for the paths of Compose files
	otherDir  string // for an include's other paths; the loader makes it relative to the parent's dir
	env       types.Mapping
	includers []string

	size     size                   // of what has been merged so far
	services map[string]size        // likewise, by the keys of definitions
	bases    map[string][]*document // the files of extends, by path
}

func newScope(dir, otherDir string, env types.Mapping, includers []string) *scope {
	return &scope{dir: dir, otherDir: otherDir, env: env, includers: includers, services: map[string]size{}, bases: map[string][]*document{}}
}

// merge measures the documents of a file as they are added to a project.
func (m *measurer) merge(s *scope, path string, documents []*document) error {
	for _, d := range documents {
		again := s.size // the loader validates the whole project after each document
		included := map[string]size{}
		for _, n := range items(child(d.top, "include")) {
			inner, err := m.include(s, path, n)
			if err != nil {
				return err
			}
			again, s.size = again.plus(inner.size), s.size.plus(inner.size)
			for name, size := range inner.services {
				included[name] = included[name].plus(size)
				s.services[name] = s.services[name].plus(size)
			}
		}
		s.size = s.size.plus(d.size)
		for _, name := range keys(servicesOf(d.top)) {
			m.services[name] = true
		}
		if len(m.services) > maxServices {
			return fmt.Errorf("%s: %w", path, tooManyServices(len(m.services)))
		}
		services := definitions(servicesOf(d.top), child(d.top, "jobs"))
		own := baseFile{dir: s.dir, services: byKey(services), included: included}
		for _, e := range services {
			kind, _, _ := strings.Cut(e.key, " ")
			inherited, err := m.extends(s, own, kind, e.value, 0)
			if err != nil {
				return fmt.Errorf("%s: %s: %w", path, e.key, err)
			}
			s.size, s.services[e.key] = s.size.plus(inherited), s.services[e.key].plus(inherited).plus(m.sizes[e.value])
		}
		again.values += min(d.resets, maxValues/cheapSteps) * (s.size.values / cheapSteps)
		if err := m.spend(again); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	return nil
}

// hooks measures the copy of a service that the loader makes for each of its pre_start hooks. It
// must follow the last merge, because hooks and attributes can come from different files.
func (m *measurer) hooks(main *scope) error {
	for _, name := range slices.Sorted(maps.Keys(main.services)) {
		for range main.services[name].hooks {
			if err := m.spend(main.services[name]); err != nil {
				return fmt.Errorf("%s: with a copy for each pre_start hook, %w", name, err)
			}
		}
	}
	return nil
}

// include measures one entry of a file's include list.
func (m *measurer) include(parent *scope, file string, n *yaml.Node) (*scope, error) {
	files, err := m.paths(parent, parent.dir, cmp.Or(child(n, "path"), n))
	dirs, dirErr := m.paths(parent, "", child(n, "project_directory"))
	envFiles, envErr := m.paths(parent, parent.otherDir, child(n, "env_file"))
	if err := cmp.Or(err, dirErr, envErr); err != nil {
		return nil, fmt.Errorf("%s: include: %w", file, err)
	}
	s := newScope("", "", maps.Clone(parent.env), append(slices.Clip(parent.includers), file))
	if len(s.includers) > maxDepth {
		return nil, fmt.Errorf("%s: includes are nested more than %d deep, which is the limit", file, maxDepth)
	}
	if len(dirs) > 0 {
		s.dir, s.otherDir = under(parent.otherDir, dirs[0]), dirs[0]
	} else if len(files) > 0 {
		s.dir = filepath.Dir(files[0])
		relative, _ := filepath.Rel(parent.dir, s.dir)
		s.otherDir = cmp.Or(relative, s.dir)
	}
	if len(envFiles) == 0 {
		envFiles = []string{filepath.Join(s.dir, ".env")}
	}
	if err := m.includeVariables(s, envFiles); err != nil {
		return nil, err
	}
	for _, path := range files {
		if slices.Contains(s.includers, path) {
			return nil, fmt.Errorf("the files include each other: %s", strings.Join(append(s.includers, path), " includes "))
		}
		documents, err := m.read(path, s.env)
		if err == nil {
			err = m.merge(s, path, documents)
		}
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

// includeVariables adds the variables of an included project. The loader reads these files again.
func (m *measurer) includeVariables(s *scope, files []string) error {
	own := types.Mapping{}
	for _, path := range files {
		if info, err := os.Stat(path); err != nil || info.IsDir() {
			continue
		}
		data, err := readRegularFile(path)
		if err == nil {
			err = m.variables.parseEnvFile(path, data, own, s.env.Resolve, &m.budget)
		}
		if err != nil {
			return err
		}
		// The loader does not decode the file, and rejects the zero bytes of UTF-16. The parent's
		// variables take precedence, so a lone CR can only make it misread new ones.
		addsVariables := len(s.env.Clone().Merge(own)) > len(s.env)
		if bytes.Contains(data, []byte{0}) || addsVariables && loneCR.Match(data) {
			return fmt.Errorf("%s belongs to an included file, so it must be UTF-8 with lines that end in LF or CRLF", path)
		}
		m.spent.values += len(s.env) / cheapSteps
	}
	copied := size{values: 1 + len(s.env.Merge(own))/10} // the loader sorts and hashes them
	for name, value := range s.env {
		copied.bytes += (len(name) + len(value)) / cheapSteps
	}
	return m.spend(copied)
}

// baseFile is a file in which extends finds a service.
type baseFile struct {
	dir      string
	services map[string]*yaml.Node
	included map[string]size
}

// extends measures what a service or a job inherits, and returns its size.
func (m *measurer) extends(s *scope, from baseFile, kind string, service *yaml.Node, depth int) (size, error) {
	n := child(service, "extends")
	if n == nil {
		return size{}, nil
	}
	if depth == maxDepth {
		return size{}, fmt.Errorf("extends is circular or nested more than %d deep, which is the limit", maxDepth)
	}
	names, err := m.paths(s, "", cmp.Or(child(n, "service"), n))
	files, fileErr := m.paths(s, "", child(n, "file"))
	if err := cmp.Or(err, fileErr); err != nil || len(names) == 0 {
		return size{}, err
	}
	sources := []baseFile{from}
	if len(files) > 0 {
		if sources, err = m.baseFiles(s, under(from.dir, paths.ExpandUser(files[0]))); err != nil {
			return size{}, err
		}
	}
	var total size
	for _, source := range sources {
		key := kind + " " + names[0]
		base := source.services[key]
		own := m.sizes[base].plus(source.included[key])
		if err := m.spend(own); err != nil {
			return size{}, err
		}
		inherited, err := m.extends(s, source, kind, base, depth+1)
		if err != nil {
			return size{}, err
		}
		total = total.plus(own).plus(inherited)
	}
	return total, nil
}

// baseFiles returns the documents of a file that extends names. The loader reads it once, and copies
// it for each use.
func (m *measurer) baseFiles(s *scope, path string) (all []baseFile, err error) {
	documents, known := s.bases[path]
	if !known {
		if documents, err = m.read(path, s.env); err != nil {
			return nil, err
		}
		s.bases[path] = documents
	}
	var merged size
	for _, d := range documents {
		if !known {
			m.spent = m.spent.plus(merged)
		}
		merged = merged.plus(d.size)
		if err := m.spend(size{values: 1 + d.size.values/cheapSteps}); err != nil {
			return nil, err
		}
		services := definitions(child(d.top, "services"), child(d.top, "jobs"))
		all = append(all, baseFile{dir: filepath.Dir(path), services: byKey(services)})
	}
	return all, nil
}

// read measures a file that another one names. The loader reports a missing one.
func (m *measurer) read(path string, env types.Mapping) ([]*document, error) {
	content, err := readRegularFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return m.parse(path, content, env)
}

// paths expands a text or a list of texts, and puts dir before the relative ones.
func (m *measurer) paths(s *scope, dir string, n *yaml.Node) (all []string, _ error) {
	for _, item := range items(n) {
		text, _ := m.variables.substitute(scalar(item), s.env.Resolve)
		if names := m.variables.missingIn(text); len(names) > 0 {
			return nil, m.variables.missingError(names[0])
		}
		if text != "" && dir != "" {
			text = under(dir, text)
		}
		if text != "" {
			all = append(all, text)
		}
	}
	return all, nil
}

func under(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(dir, path)
}

// definitions returns all that can use extends, with keys such as "service kafka" and "job report".
func definitions(services, jobs *yaml.Node) (all []entry) {
	for _, e := range entries(services) {
		all = append(all, entry{"service " + e.key, e.value})
	}
	for _, e := range entries(jobs) {
		all = append(all, entry{"job " + e.key, e.value})
	}
	return all
}

func byKey(all []entry) map[string]*yaml.Node {
	nodes := make(map[string]*yaml.Node, len(all))
	for _, e := range all {
		nodes[e.key] = e.value
	}
	return nodes
}
