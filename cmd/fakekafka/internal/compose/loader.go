package compose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/consts"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v4"
)

// loaded is the files after Docker's loader has applied variables, anchors, includes and overrides.
type loaded struct {
	tree      map[string]any // with markers for missing variables
	order     []string       // of the services, which the loader does not keep
	variables *variables
	details   types.ConfigDetails
	options   *loader.Options
	advice    string // see measurer.advice
}

// missingPullPolicy matches the schema's error for a marker in pull_policy, which has a fixed set of values.
var missingPullPolicy = regexp.MustCompile(`\.pull_policy '[^']*` + markers.String())

func loadFiles(paths []string, o Options) (_ *loaded, err error) {
	defer catchWrongType(&err)
	l := &loaded{variables: &variables{missing: map[string]string{}}, details: types.ConfigDetails{WorkingDir: filepath.Dir(paths[0])}}
	if err := l.readVariables(o.Environ); err != nil {
		return nil, err
	}
	if err := l.readFiles(paths); err != nil {
		return nil, err
	}
	// The schema does not describe version 1.
	err = l.merge(!slices.ContainsFunc(l.details.ConfigFiles, func(f types.ConfigFile) bool { return f.Config != nil }))
	if err != nil && missingPullPolicy.MatchString(err.Error()) {
		err = l.merge(false)
	}
	if err == nil {
		return l, nil
	}
	err = withoutValues(err)
	if names := slices.Sorted(maps.Keys(l.variables.missing)); len(names) > 0 { // a marker may be the cause
		err = fmt.Errorf("%w; also, %w", err, l.variables.missingError(names[0]))
	}
	return nil, fmt.Errorf("%w%s", err, l.advice)
}

// readVariables combines the process's variables and the .env file.
func (l *loaded) readVariables(environ []string) error {
	dir := l.details.WorkingDir
	options, err := cli.NewProjectOptions(nil, cli.WithWorkingDirectory(dir), cli.WithEnv(environ), cli.WithEnvFiles())
	if err != nil {
		return err
	}
	env, own := options.Environment, types.Mapping{}
	for _, path := range options.EnvFiles {
		data, err := readRegularFile(path)
		if err == nil {
			err = l.variables.parseEnvFile(path, data, own, env.Resolve, new(budget))
		}
		if err != nil {
			return err
		}
	}
	name := cmp.Or(env.Merge(own)[consts.ComposeProjectName], filepath.Base(dir))
	env[consts.ComposeProjectName] = cmp.Or(loader.NormalizeProjectName(name), "project")
	l.details.Environment = env
	return nil
}

// readFiles reads the given files, and checks them and those that they name against the limits.
func (l *loaded) readFiles(paths []string) error {
	m := measurer{variables: l.variables, services: map[string]bool{}, sizes: map[*yaml.Node]size{}}
	main := newScope(l.details.WorkingDir, l.details.WorkingDir, l.details.Environment.Clone(), nil)
	for _, path := range paths {
		content, wasUTF8, err := readComposeFile(path)
		if err != nil {
			return err
		}
		documents, err := m.parse(path, content, main.env)
		if err != nil {
			return err
		}
		for i := 0; !wasUTF8 && i < len(documents); i++ {
			if err := checkScalars(documents[i].top); err != nil {
				return fmt.Errorf("%s: %w", path, err)
			}
		}
		file := types.ConfigFile{Filename: path, Content: content}
		if len(documents) > 0 { // otherwise the loader reports the error
			top := documents[0].top
			if isWorkflow(top) {
				return fmt.Errorf("%s is a GitHub Actions workflow, not a Compose file; to replace its Kafka service, see docs/replace-container.md", path)
			}
			if name, _ := l.variables.substitute(scalar(child(top, "name")), main.env.Resolve); name != "" {
				main.env[consts.ComposeProjectName] = loader.NormalizeProjectName(name)
			}
			if err := m.merge(main, path, documents); err != nil {
				return err
			}
			if l.order = append(l.order, keys(servicesOf(top))...); servicesOf(top) == top {
				if file.Config, err = fromVersion1(top); err != nil {
					return fmt.Errorf("%s: %w", path, err)
				}
			}
		}
		l.details.ConfigFiles = append(l.details.ConfigFiles, file)
	}
	l.advice = m.advice
	return m.hooks(main)
}

// merge runs the loader. It tolerates what only matters to Docker, such as an empty image or a
// missing env_file of another service. It reads no label_file.
func (l *loaded) merge(validate bool) (err error) {
	env := l.details.Environment
	l.tree, err = loader.LoadModelWithContext(context.Background(), l.details, func(o *loader.Options) {
		o.SetProjectName(env[consts.ComposeProjectName], false)
		o.Profiles = strings.Fields(strings.ReplaceAll(env["COMPOSE_PROFILES"], ",", " "))
		o.SkipValidation = !validate
		o.SkipConsistencyCheck, o.SkipResolveEnvironment, o.SkipResolveLabels = true, true, true
		l.variables.install(o.Interpolate)
		l.options = o
	})
	return err
}

// catchWrongType must be deferred. The loader merges some values before it has checked their types.
func catchWrongType(err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("a value has the wrong type: %v", p)
	}
}

var quotedValue = regexp.MustCompile(`(?s)(unterminated quoted value| in variable name|You may need to escape any \$ with another \$\.|[Ii]nvalid template|is missing a value).*`)

// withoutValues cuts the loader's errors where they quote a value, which may be a password.
func withoutValues(err error) error {
	return errors.New(strings.ReplaceAll(quotedValue.ReplaceAllString(withNames(err.Error()), "$1"), "\n", " "))
}
