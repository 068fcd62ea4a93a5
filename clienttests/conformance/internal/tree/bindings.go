package tree

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
)

// Bindings holds the value of each placeholder, such as "$member", and the format that it must have.
type Bindings struct {
	Values  map[string]string
	Formats map[string]string
}

// Clone returns a copy with its own values.
func (e *Bindings) Clone() *Bindings { return &Bindings{maps.Clone(e.Values), e.Formats} }

var placeholder = regexp.MustCompile(`\$\{[A-Za-z0-9_]+\}|\$[A-Za-z][A-Za-z0-9_]*`)

// nameOf returns "$name" for both "$name" and "${name}".
func nameOf(placeholder string) string { return "$" + strings.Trim(placeholder, "${}") }

// Substitute returns a copy of a tree with the placeholders in its strings replaced.
func (e *Bindings) Substitute(tree any) (_ any, err error) {
	tree = Map(tree, func(_ string, v any) any {
		s, ok := v.(string)
		if !ok {
			return v
		}
		return placeholder.ReplaceAllStringFunc(s, func(p string) string {
			value, ok := e.Values[nameOf(p)]
			if !ok && err == nil {
				err = fmt.Errorf("placeholder %s has no value yet", p)
			}
			return value
		})
	})
	return tree, err
}

// Bind gives a placeholder its value. It fails if the placeholder has another value or format.
func (e *Bindings) Bind(name, value string) error {
	if old, ok := e.Values[name]; ok {
		if old != value {
			return fmt.Errorf("%s is %q, was %q", name, value, old)
		}
		return nil
	}
	if format, ok := e.Formats[name]; ok && !hasFormat(format, value) {
		return fmt.Errorf("%s is %q, want the form %q", name, value, format)
	}
	e.Values[name] = value
	return nil
}

// wildcards translates a quoted format into a regular expression.
var wildcards = strings.NewReplacer(
	`\{uuid\}`, `[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`,
	`\{id\}`, `[A-Za-z0-9_-]{22}`,
	`\{int\}`, `-?[0-9]+`,
	`\{any\}`, `.*`,
)

func hasFormat(format, value string) bool {
	ok, err := regexp.MatchString("^(?s:"+wildcards.Replace(regexp.QuoteMeta(format))+")$", value)
	return err == nil && ok
}
