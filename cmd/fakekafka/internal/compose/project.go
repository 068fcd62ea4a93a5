package compose

import (
	"maps"
	"slices"

	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/script"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

// project is the loaded files.
type project struct {
	model          *types.Project
	services       []*service // in the order of the files
	byName         map[string]*service
	gaps           map[string]*gaps // by service
	containers     bool             // the remaining services will run in containers
	keepsZooKeeper bool             // one of them uses it
	commands       script.Budget    // of all services
	tempDir        string           // "" until a file is needed
}

func loadProject(o Options) (*project, error) {
	paths, err := findFiles(o.Files, o.Log)
	if err != nil {
		return nil, err
	}
	defer collectLoaderWarnings().logTo(o.Log)
	l, err := loadFiles(paths, o)
	if err != nil {
		return nil, err
	}
	p, err := l.bind(script.Unknown)
	if err == nil && len(l.variables.missing) > 0 {
		err = l.checkMissing(o)
	}
	return p, err
}

// bind returns a new project, with standIn as the value of each missing required variable.
func (l *loaded) bind(standIn string) (_ *project, err error) {
	defer catchWrongType(&err)
	newGaps := func() *gaps { return &gaps{variables: l.variables, standIn: standIn} }
	tree, found := map[string]any{}, map[string]map[string]*gaps{} // by section and name
	for section, value := range l.tree {
		definitions, ok := value.(map[string]any)
		if !ok {
			tree[section], _ = newGaps().fill(value, false)
			continue
		}
		filled := map[string]any{}
		tree[section], found[section] = filled, map[string]*gaps{}
		for name, definition := range definitions {
			found[section][name] = newGaps()
			filled[name], _ = found[section][name].fill(definition, false)
		}
	}
	model, err := loader.ModelToProject(tree, l.options, l.details)
	if err != nil {
		return nil, withoutValues(err)
	}
	p := &project{model: model, byName: map[string]*service{}, gaps: map[string]*gaps{}}
	all, envFiles := model.AllServices(), budget{}
	for _, name := range slices.Concat(l.order, slices.Sorted(maps.Keys(all))) {
		config, ok := all[name]
		if !ok || p.byName[name] != nil {
			continue
		}
		config.Name = name
		_, active := model.Services[name]
		s := &service{ServiceConfig: config, project: p, active: active}
		p.services, p.byName[name], p.gaps[name] = append(p.services, s), s, newGaps()
		p.gaps[name].add(found["services"][name])
		for _, c := range s.Configs {
			p.gaps[name].add(found["configs"][c.Source])
		}
		for _, c := range s.Secrets {
			p.gaps[name].add(found["secrets"][c.Source])
		}
		s.hooks = s.preStartHooks()
		for _, c := range s.containers() {
			e := l.variables.environmentOf(c.ServiceConfig, model.Environment, &envFiles)
			if envFiles.err() != nil {
				return nil, serviceError(s, "%v", e.err)
			}
			for variable, value := range e.values {
				e.values[variable] = p.gaps[name].fillText(value)
			}
			c.env, c.envErr = dockerimage.Variables(e.values), e.err
		}
	}
	return p, nil
}
