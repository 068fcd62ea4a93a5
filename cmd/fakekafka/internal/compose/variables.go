package compose

import (
	"errors"
	"maps"
	"regexp"
	"strings"

	"github.com/compose-spec/compose-go/v2/interpolation"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/tree"
)

// variables expands variables as Compose does, except that a required variable without a value
// becomes a marker. The markers show which services need the variable after all files are merged.
type variables struct {
	missing map[string]string // the file's explanation, or "", by name
}

// marker stands for a missing value. It satisfies the schema's patterns for names.
func marker(name string) string { return "missing-variable-" + name + "-marker" }

var (
	markers = regexp.MustCompile(marker(`(\w+)`))
	// requirement ends before any variable in the explanation, whose value may be a password.
	requirement = regexp.MustCompile(`\$\{(\w+)(:?)\?([^$}\n]*)`)
)

// tolerate calls expand. If a required variable of the text is missing, it calls expand again with
// markers as the values of such variables.
func (v *variables) tolerate(text string, lookup template.Mapping, expand func(template.Mapping) error) error {
	err := expand(lookup)
	if _, ok := errors.AsType[*template.MissingRequiredError](err); !ok {
		return err
	}
	reasons, notEmpty := map[string]string{}, map[string]bool{}
	for _, found := range requirement.FindAllStringSubmatch(text, -1) {
		name := found[1]
		reasons[name], notEmpty[name] = strings.TrimSpace(found[3]), notEmpty[name] || found[2] != ""
	}
	return expand(func(name string) (string, bool) {
		value, ok := lookup(name)
		if reason, required := reasons[name]; required && (!ok || value == "" && notEmpty[name]) {
			v.missing[name] = max(v.missing[name], reason) // the loader's order is random
			return marker(name), true
		}
		return value, ok
	})
}

func (v *variables) substitute(text string, lookup template.Mapping) (result string, _ error) {
	if !strings.Contains(text, "$") {
		return text, nil
	}
	err := v.tolerate(text, lookup, func(lookup template.Mapping) (err error) {
		result, err = template.Substitute(text, lookup)
		return err
	})
	return result, err
}

// install makes the loader use substitute, and pass markers on where it would parse a value.
func (v *variables) install(o *interpolation.Options) {
	o.Substitute, o.TypeCastMapping = v.substitute, maps.Clone(o.TypeCastMapping)
	for path, cast := range o.TypeCastMapping {
		o.TypeCastMapping[path] = func(text string) (any, error) {
			if !markers.MatchString(text) {
				return cast(text)
			} else if path == "services.*.ulimits.*" { // its short form must be a number
				return map[string]any{"soft": text, "hard": text}, nil
			}
			return text, nil
		}
	}
	o.TypeCastMapping[tree.NewPath("services", tree.PathMatchAll, "ports", tree.PathMatchList)] = func(text string) (any, error) {
		if markers.MatchString(text) {
			return map[string]any{"target": text}, nil
		}
		return text, nil
	}
}

// missingIn returns the names of the variables whose markers are in a text.
func (v *variables) missingIn(text string) (names []string) {
	for _, found := range markers.FindAllStringSubmatch(text, -1) {
		if _, ok := v.missing[found[1]]; ok {
			names = append(names, found[1])
		}
	}
	return names
}

func (v *variables) missingError(name string) error {
	return &template.MissingRequiredError{Variable: name, Reason: v.missing[name]}
}

// withNames replaces each marker with ${NAME}.
func withNames(text string) string { return markers.ReplaceAllString(text, "$${$1}") }
