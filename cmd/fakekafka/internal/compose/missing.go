package compose

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/script"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file decides whether the required variables that have no value matter to what is served.

// gaps removes the markers from one part of a project, and notes what it has found.
type gaps struct {
	variables *variables
	standIn   string // replaces a marker in free text

	names   []string // of the missing variables; may repeat
	dropped bool     // a value was removed
}

// freeText lists the attributes that accept any text.
var freeText = []string{"command", "entrypoint", "environment", "test", "content"}

// fill returns a copy of a value without markers. Outside free text, it removes the attribute or
// the list element that has one; complete is then false.
func (g *gaps) fill(value any, isText bool) (_ any, complete bool) {
	switch value := value.(type) {
	case string:
		if isText || !g.note(value) {
			return g.fillText(value), true
		}
		g.dropped = true
		return nil, false
	case []any:
		list := make([]any, 0, len(value))
		for _, element := range value {
			if filled, ok := g.fill(element, isText); ok {
				list = append(list, filled)
			}
		}
		return list, true
	case map[string]any:
		mapping, complete := make(map[string]any, len(value)), true
		for key, element := range value {
			if image, ok := element.(string); ok && key == "image" && g.note(image) {
				element = withNames(image) // the summary shows it
			}
			filled, ok := g.fill(element, isText || slices.Contains(freeText, key))
			if complete = complete && ok; !g.note(key) && (ok || filled != nil) {
				mapping[key] = filled
			}
		}
		return mapping, complete
	}
	return value, true
}

func (g *gaps) fillText(text string) string {
	if !g.note(text) {
		return text
	}
	return markers.ReplaceAllLiteralString(text, g.standIn)
}

// add notes what was found in another part, which may be nil.
func (g *gaps) add(part *gaps) {
	if part != nil {
		g.names, g.dropped = append(g.names, part.names...), g.dropped || part.dropped
	}
}

// note reports whether a text has markers.
func (g *gaps) note(text string) bool {
	names := g.variables.missingIn(text)
	g.names = append(g.names, names...)
	return len(names) > 0
}

// checkMissing returns an error if a served broker, registry or setup command needs a missing
// variable. Otherwise it warns about each one.
func (l *loaded) checkMissing(o Options) error {
	// A setup command needs a variable if its effect depends on the value.
	p, planErr := l.rehearse(script.Unknown, o)
	if p == nil {
		return planErr
	}
	withValue, _ := l.rehearse("1", o)
	if withValue == nil {
		return planErr
	}
	users := map[string][]*service{}
	for _, s := range p.services {
		g, setup := p.gaps[s.Name], withValue.byName[s.Name].setup
		needed := s.node != nil || s.role == registryRole || !reflect.DeepEqual(s.setup, setup) || g.dropped && setup.incomplete
		mayBeBroker := s.role != other || s.isNamedLikeBroker() || strings.HasPrefix(s.Image, "${")
		for _, name := range slices.Compact(slices.Sorted(slices.Values(g.names))) {
			if s.active && needed || planErr != nil && mayBeBroker {
				return serviceError(s, "%v", l.variables.missingError(name))
			}
			users[name] = append(users[name], s)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(l.variables.missing)) {
		text := fmt.Sprintf("%v; nothing that is served needs it, but docker compose does", l.variables.missingError(name))
		if users[name] != nil {
			text = "service " + namesOf(users[name]) + ": " + text
		}
		o.Log.WarnContext(textfmt.UnsetVariable.About(name), text)
	}
	return nil
}

// rehearse finds the roles and the served clusters on a copy of the project. If they cannot be
// chosen, it returns the copy together with the error.
func (l *loaded) rehearse(standIn string, o Options) (*project, error) {
	p, err := l.bind(standIn)
	if err != nil {
		return nil, err
	}
	defer (&Plan{project: p}).Close()
	if err := p.classify(); err != nil {
		return nil, err
	}
	if err := p.activate(o.Services); err != nil {
		return p, err
	}
	groups := p.group()
	p.attach(groups)
	_, err = p.choose(groups, o.Services)
	return p, err
}
