package compose

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"
	"go.yaml.in/yaml/v4"

	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

const (
	maxFileBytes = 1 << 20
	maxServices  = 1000
)

// project is the loaded files.
type project struct {
	model    *types.Project
	services []*service // in the order of the files
	byName   map[string]*service
	tempDir  string // "" until a file is needed
}

// newerAttribute matches the schema's error for valid attributes that compose-go v2.14 does not
// know. Its later releases would raise logrus and testify in every module that requires ours.
var newerAttribute = regexp.MustCompile(`additional properties '(jobs|umask|use_service_name_alias)' not allowed$`)

func loadProject(o Options) (*project, error) {
	paths, err := findFiles(o.Files, o.Log)
	if err != nil {
		return nil, err
	}
	var files []types.ConfigFile
	var order []string
	validate := true
	for _, path := range paths {
		file, names, err := readComposeFile(path)
		if err != nil {
			return nil, err
		}
		files, order = append(files, file), append(order, names...)
		validate = validate && file.Config == nil // the schema does not describe version 1
	}
	model, err := loadModel(files, validate, o)
	if err != nil && newerAttribute.MatchString(err.Error()) {
		model, err = loadModel(files, false, o)
	}
	if err != nil {
		return nil, withoutValues(err)
	}
	all := model.AllServices()
	if len(all) > maxServices {
		return nil, fmt.Errorf("there are %d services; the limit is %d", len(all), maxServices)
	}
	p := &project{model: model, byName: map[string]*service{}}
	for _, name := range append(order, slices.Sorted(maps.Keys(all))...) {
		if config, ok := all[name]; ok && p.byName[name] == nil {
			config.Name = name
			_, active := model.Services[name]
			p.byName[name] = &service{ServiceConfig: config, project: p, active: active}
			p.services = append(p.services, p.byName[name])
		}
	}
	return p, nil
}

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

// readComposeFile also returns the order of the services, which the loader does not keep. It sets
// Config only for the version 1 layout, which has the services at the top level.
func readComposeFile(path string) (file types.ConfigFile, names []string, err error) {
	file.Filename = path
	if file.Content, err = textfile.Read(path, maxFileBytes>>20); err != nil {
		return file, nil, err
	}
	var document yaml.Node
	if yaml.NewDecoder(bytes.NewReader(file.Content)).Decode(&document) != nil || len(document.Content) == 0 {
		return file, nil, nil // the loader reports it
	}
	top := document.Content[0]
	if services := child(top, "services"); services != nil || !isVersion1(top) {
		return file, keys(services), nil
	}
	var services map[string]any
	if err := top.Decode(&services); err != nil {
		return file, nil, fmt.Errorf("%s: %w", path, err)
	}
	for name, value := range services {
		if s, ok := value.(map[string]any); !ok || strings.HasPrefix(name, "x-") {
			delete(services, name)
		} else if s["net"] != nil {
			s["network_mode"] = s["net"]
		}
	}
	file.Config = map[string]any{"services": services}
	return file, keys(top), nil
}

func isVersion1(top *yaml.Node) bool {
	return child(top, "include") == nil && slices.ContainsFunc(top.Content, func(n *yaml.Node) bool {
		return child(n, "image") != nil || child(n, "build") != nil
	})
}

func keys(mapping *yaml.Node) (names []string) {
	for i := 0; mapping != nil && mapping.Kind == yaml.MappingNode && i+1 < len(mapping.Content); i += 2 {
		names = append(names, mapping.Content[i].Value)
	}
	return names
}

func child(mapping *yaml.Node, key string) *yaml.Node {
	if i := slices.Index(keys(mapping), key); i >= 0 {
		return mapping.Content[2*i+1]
	}
	return nil
}

// loadModel applies variables, anchors, includes and overrides. It tolerates what only matters to
// Docker, such as an empty image or a missing env_file of another service.
func loadModel(files []types.ConfigFile, validate bool, o Options) (model *types.Project, err error) {
	defer func() {
		if p := recover(); p != nil { // the loader merges some values before it has checked their types
			err = fmt.Errorf("a value has the wrong type: %v", p)
		}
	}()
	logrus.SetOutput(io.Discard)
	logrus.StandardLogger().ReplaceHooks(logrus.LevelHooks{logrus.WarnLevel: {loaderWarnings{o.Log, map[string]bool{}}}})
	dir := filepath.Dir(files[0].Filename)
	if err := checkEnvFile(filepath.Join(dir, ".env")); err != nil {
		return nil, err
	}
	options, err := cli.NewProjectOptions(nil, cli.WithWorkingDirectory(dir), cli.WithEnv(o.Environ), cli.WithEnvFiles(), cli.WithDotEnv)
	if err != nil {
		return nil, err
	}
	details := types.ConfigDetails{WorkingDir: dir, ConfigFiles: files, Environment: options.Environment}
	name := cmp.Or(details.Environment["COMPOSE_PROJECT_NAME"], filepath.Base(dir))
	return loader.LoadWithContext(context.Background(), details, func(l *loader.Options) {
		l.SetProjectName(cmp.Or(loader.NormalizeProjectName(name), "project"), false)
		l.Profiles = strings.Fields(strings.ReplaceAll(details.Environment["COMPOSE_PROFILES"], ",", " "))
		l.SkipValidation = !validate
		l.SkipConsistencyCheck, l.SkipResolveEnvironment, l.SkipResolveLabels = true, true, true
	})
}

// checkEnvFile rejects a file that the loader would read without an end. It may be missing.
func checkEnvFile(path string) error {
	if info, err := os.Stat(path); err == nil && (info.Size() > maxFileBytes || !info.Mode().IsRegular() && !info.IsDir() && path != os.DevNull) {
		return fmt.Errorf("%s is not a regular file of at most 1 MiB", path)
	}
	return nil
}

var quotedValue = regexp.MustCompile(`(?s)(unterminated quoted value| in variable name|You may need to escape any \$ with another \$\.|[Ii]nvalid template).*`)

// withoutValues cuts the loader's errors where they quote a value, which may be a password.
func withoutValues(err error) error {
	return errors.New(strings.ReplaceAll(quotedValue.ReplaceAllString(err.Error(), "$1"), "\n", " "))
}

// loaderWarnings passes each warning of the loader on once.
type loaderWarnings struct {
	log  *slog.Logger
	seen map[string]bool
}

func (loaderWarnings) Levels() []logrus.Level { return []logrus.Level{logrus.WarnLevel} }

func (w loaderWarnings) Fire(e *logrus.Entry) error {
	if !w.seen[e.Message] && !strings.Contains(e.Message, "`version` is obsolete") {
		w.log.Warn(e.Message)
	}
	w.seen[e.Message] = true
	return nil
}
