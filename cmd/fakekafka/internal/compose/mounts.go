package compose

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/script"
	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

// mount is a volume, config or secret in a container.
type mount struct {
	target  string
	source  string // a path on this machine, or ""
	content string // of a config or secret without a file
	volume  string // the name of a volume, whose files only Docker has
}

func (s *service) mounts() (all []mount) {
	for _, v := range s.Volumes {
		if v.Type == types.VolumeTypeBind {
			all = append(all, mount{target: v.Target, source: v.Source})
		} else {
			all = append(all, mount{target: v.Target, volume: cmp.Or(v.Source, v.Target)})
		}
	}
	model := s.project.model
	add := func(dir, target string, file types.FileObjectConfig) {
		if !path.IsAbs(target) {
			target = path.Join(dir, target)
		}
		all = append(all, mount{target: target, source: file.File, content: cmp.Or(file.Content, model.Environment[file.Environment])})
	}
	for _, c := range s.Configs {
		add("/", cmp.Or(c.Target, c.Source), types.FileObjectConfig(model.Configs[c.Source]))
	}
	for _, c := range s.Secrets {
		add("/run/secrets", cmp.Or(c.Target, c.Source), types.FileObjectConfig(model.Secrets[c.Source]))
	}
	return all
}

// mountOf returns the innermost mount that holds a path in the container. Its source is then that
// of the path itself.
func (s *service) mountOf(file string) (found mount, _ error) {
	if !path.IsAbs(file) {
		file = path.Join("/", s.WorkingDir, file)
	}
	file = path.Clean(file)
	for _, m := range s.mounts() {
		m.target = path.Clean(m.target)
		if rest, ok := strings.CutPrefix(file+"/", m.target+"/"); ok && len(m.target) > len(found.target) {
			if found = m; m.source != "" {
				found.source = filepath.Join(m.source, filepath.FromSlash(rest))
			}
		}
	}
	switch {
	case found.target == "":
		return found, fmt.Errorf("%s is not mounted from this machine", file)
	case found.volume != "":
		return found, fmt.Errorf("%s is in the volume %s, which only a container can fill; mount a directory instead", file, found.volume)
	}
	return found, nil
}

// hostPath returns the path on this machine of a file in the container.
func (s *service) hostPath(file string) (string, error) {
	m, err := s.mountOf(file)
	if err != nil || m.source != "" {
		return m.source, err
	}
	p := s.project
	if p.tempDir == "" {
		if p.tempDir, err = os.MkdirTemp("", "fakekafka-compose-"); err != nil {
			return "", err
		}
	}
	f, err := os.CreateTemp(p.tempDir, "*"+path.Ext(file))
	if err != nil {
		return "", err
	}
	_, err = f.WriteString(m.content)
	return f.Name(), errors.Join(err, f.Close())
}

// readFile reads a file in the container. A file that is too large comes back longer than
// script.MaxBytes.
func (s *service) readFile(file string) (string, error) {
	m, err := s.mountOf(file)
	if err != nil || m.source == "" {
		return m.content, err
	}
	if info, err := os.Stat(m.source); err != nil {
		return "", err
	} else if !info.Mode().IsRegular() { // opening a pipe would block
		return "", fmt.Errorf("%s is not a file", m.source)
	}
	f, err := os.Open(m.source)
	if err != nil {
		return "", err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(textfile.NewReader(f), script.MaxBytes+1))
	return string(data), err
}

func (s *service) hasFile(file string) bool {
	_, err := s.readFile(file)
	return err == nil
}

// listFiles returns the paths of the mounted files in a directory of the container.
func (s *service) listFiles(dir string) (files []string) {
	if m, err := s.mountOf(dir); err == nil {
		entries, _ := os.ReadDir(m.source) // Docker would create a missing directory
		for _, e := range entries {
			files = append(files, path.Join(dir, e.Name()))
		}
	}
	for _, m := range s.mounts() {
		if path.Dir(path.Clean(m.target)) == dir {
			files = append(files, m.target)
		}
	}
	return files
}
