package jsonschema

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	library "github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// scheme starts the URLs under which the library sees our documents.
const scheme = "registry://"

// loader is the library's only source of documents, apart from its built-in metaschemas. It
// replaces the default loader, which reads files.
type loader struct {
	// indirect is false if the links of referenced schemas are left out.
	indirect bool
	schemas  []*schema // the first is the one being compiled
	urls     map[*schema]string
	byURL    map[string]*schema
	missing  map[string]error // for links without a target
}

// url returns the URL of s, and allows loading it.
func (l *loader) url(s *schema) string {
	if l.urls[s] == "" {
		l.urls[s] = scheme + strconv.Itoa(len(l.schemas)) + "/"
		l.byURL[l.urls[s]] = s
		l.schemas = append(l.schemas, s)
	}
	return l.urls[s]
}

// Load returns a document in which each link points to the URL of its target.
func (l *loader) Load(address string) (any, error) {
	s := l.byURL[address]
	if s == nil {
		return nil, errors.New("it is not among the references")
	}
	edits := maps.Clone(s.edits)
	for _, link := range s.links {
		_, fragment := splitFragment(link.value.Text)
		t, found := s.targets[link.value]
		if t.value != nil && !link.dynamic {
			fragment = escapeFragment(t.pointer)
		}
		switch {
		case !s.isExternal(link):
			if t.value != nil && !link.dynamic {
				edits[link.value] = stringOf(address + fragment)
			}
		case !l.indirect && s != l.schemas[0]:
			edits[link.value] = stringOf(scheme + "any/")
		case found:
			edits[link.value] = stringOf(l.url(t.schema) + fragment)
		default: // This is an error only if the schema uses the link.
			missing := fmt.Sprintf("%smissing/%d", scheme, len(l.missing))
			edits[link.value], l.missing[missing] = stringOf(missing), &missingTarget{s, link.value, s == l.schemas[0]}
		}
	}
	return native(s.root, edits), nil
}

type missingTarget struct {
	schema *schema
	ref    *jsontree.Value
	inRoot bool
}

func (m *missingTarget) Error() string {
	err := m.schema.errorAt(m.ref, errNoReference(m.ref))
	if !m.inRoot {
		return "in a referenced schema, " + err.Error()
	}
	return err.Error()
}

func errNoReference(ref *jsontree.Value) error {
	name, _ := splitFragment(ref.Text)
	return fmt.Errorf("$ref %s is not among the references, and the registry does not read files or the network", jsontree.Quote(name))
}

func errNoTarget(ref *jsontree.Value) error {
	return fmt.Errorf("the target of $ref %s does not exist", ref.Describe())
}

// native converts v to the types that the library reads, with edits as in [document].
func native(v *jsontree.Value, edits map[*jsontree.Value]*jsontree.Value) any {
	edited := func(v *jsontree.Value) *jsontree.Value {
		if other, ok := edits[v]; ok {
			return other
		}
		return v
	}
	switch v.Kind {
	case jsontree.Array:
		items := make([]any, 0, len(v.Items))
		for _, item := range v.Items {
			if item = edited(item); item != nil {
				items = append(items, native(item, edits))
			}
		}
		return items
	case jsontree.Object:
		members := make(map[string]any, len(v.Members))
		for _, m := range v.Members {
			if value := edited(m.Value); value != nil {
				members[m.Key] = native(value, edits)
			}
		}
		return members
	}
	return jsontree.View{Kind: v.Kind, Text: v.Text}.Plain()
}

// errLibrary reports a panic in the library.
var errLibrary = errors.New("the JSON Schema library failed")

func recoverLibrary(err *error) {
	if r := recover(); r != nil {
		*err = fmt.Errorf("%w: %v", errLibrary, r)
	}
}

func compile(s *schema, indirect bool) (_ *program, err error) {
	defer recoverLibrary(&err)
	p := &program{}
	l := &loader{indirect: indirect, urls: map[*schema]string{}, byURL: map[string]*schema{}, missing: map[string]error{}}
	patterns := patternSet{program: p, compiled: map[string]*pattern{}}
	c := library.NewCompiler()
	c.DefaultDraft(library.Draft7)
	c.UseLoader(l)
	c.UseRegexpEngine(patterns.compile)
	if err := c.AddResource(scheme+"any/", true); err != nil {
		return nil, err
	}
	if p.root, err = c.Compile(l.url(s)); err != nil {
		return nil, l.explain(err)
	}
	// No exported field leads to a schema that only a $dynamicRef reaches.
	entries := []*library.Schema{p.root}
	for i := 0; i < len(l.schemas); i++ {
		for _, pointer := range l.schemas[i].dynamicAnchors {
			anchor, err := c.Compile(l.urls[l.schemas[i]] + escapeFragment(pointer))
			if err != nil {
				return nil, l.explain(err)
			}
			entries = append(entries, anchor)
		}
	}
	all := reachable(entries)
	if cycle := referenceCycle(all); cycle != nil {
		return nil, l.errorAt(cycle.Location, nil, "the $ref leads back to itself without reaching a schema")
	}
	p.unusable = checkChains(all)
	for _, sub := range all {
		p.instrument(sub)
	}
	return p, nil
}

// locate splits the library's URL of a subschema. The result is nil for a metaschema.
func (l *loader) locate(location string) (*schema, []string) {
	address, fragment := splitFragment(location)
	path := strings.Split(fragment, "/")[1:]
	for i, step := range path {
		step, _ = url.PathUnescape(step)
		path[i] = pointerUnescapes.Replace(step)
	}
	return l.byURL[address], path
}

// errorAt returns an error about the value at the path below a location.
func (l *loader) errorAt(location string, below []string, message string) error {
	s, path := l.locate(location)
	if path = append(path, below...); len(path) > 0 {
		message = jsontree.Clip(strings.Join(path, "/")) + ": " + message
	}
	if s != l.schemas[0] {
		return errors.New("in a referenced schema, " + message)
	}
	return s.errorAt(s.find(path), errors.New(message))
}

// explain replaces the library's URLs in an error with positions.
func (l *loader) explain(err error) error {
	var dangling string
	switch e := err.(type) {
	case *library.SchemaValidationError:
		if invalid, ok := e.Err.(*library.ValidationError); ok {
			path, message := mainCause(invalid)
			return l.errorAt(e.URL, path, message)
		}
	case *library.LoadURLError:
		if missing := l.missing[e.URL]; missing != nil {
			return missing
		}
	case *library.InvalidRegexError:
		return l.errorAt(e.URL, nil, jsontree.Clip(e.Err.Error()))
	case *library.JSONPointerNotFoundError:
		dangling = e.URL
	case *library.InvalidJsonPointerError:
		dangling = e.URL
	case *library.AnchorNotFoundError:
		dangling = e.Reference
	}
	if _, fragment := splitFragment(dangling); fragment != "" {
		root := l.schemas[0]
		if ref := findRef(root.root, fragment); ref != nil {
			return root.errorAt(ref, errNoTarget(ref))
		}
	}
	return errors.New(jsontree.Clip(strings.ReplaceAll(err.Error(), l.urls[l.schemas[0]], "")))
}

// findRef returns the first $ref in v that has the given fragment, or nil.
func findRef(v *jsontree.Value, fragment string) *jsontree.Value {
	if ref := v.Get("$ref"); ref != nil && strings.HasSuffix(ref.Text, fragment) {
		return ref
	}
	children := slices.Clone(v.Items)
	for _, m := range v.Members {
		children = append(children, m.Value)
	}
	for _, child := range children {
		if ref := findRef(child, fragment); ref != nil {
			return ref
		}
	}
	return nil
}
