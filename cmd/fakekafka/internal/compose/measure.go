package compose

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v4"
)

// measurer checks a project against the limits before the loader expands it. It leaves all other
// errors to the loader.
type measurer struct {
	budget
	variables *variables
	documents int
	services  map[string]bool
	sizes     map[*yaml.Node]size // of mappings, with aliases and variables expanded
	advice    string              // ends the loader's error for a file that is not valid YAML
}

// document is one YAML document of a file.
type document struct {
	top     *yaml.Node
	env     types.Mapping
	size    size
	aliases map[*yaml.Node]bool
	resets  int // the uses of !reset and !override
}

// parse measures the documents of a file, up to the first one that is not valid YAML.
func (m *measurer) parse(path string, content []byte, env types.Mapping) (all []*document, _ error) {
	if m.documents++; m.documents > maxDocuments {
		return nil, fmt.Errorf("%s: %w", path, errTooManyDocuments)
	}
	if err := m.spend(size{bytes: len(content)}); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for decoder := yaml.NewDecoder(bytes.NewReader(content)); ; {
		var root yaml.Node
		err := decoder.Decode(&root)
		// The parser's error for a byte that is not text has an offset instead of a line.
		if e, ok := errors.AsType[*yaml.LoadError](err); ok && e.Stage == yaml.ReaderStage {
			line := 1 + bytes.Count(content[:min(e.Mark.Index, len(content))], []byte("\n"))
			return nil, fmt.Errorf("%s: line %d: %s; save the file as UTF-8 text", path, line, e.Message)
		}
		if isInvalid := err != nil && err != io.EOF; isInvalid && m.advice == "" {
			m.advice = whitespaceAdvice(path, content)
		}
		if err != nil || len(root.Content) == 0 {
			return all, nil
		}
		if m.documents += min(len(all), 1); m.documents > maxDocuments {
			return nil, fmt.Errorf("%s: %w", path, errTooManyDocuments)
		}
		d, before := &document{top: root.Content[0], env: env, aliases: map[*yaml.Node]bool{}}, m.spent
		if err := m.value(d, d.top, "", 0); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		d.size, all = m.spent.minus(before), append(all, d)
	}
}

var errTooManyDocuments = fmt.Errorf("more than %d files and YAML documents are read, which is the limit", maxDocuments)

func tooManyServices(n int) error {
	return fmt.Errorf("there are %d services; the limit is %d", n, maxServices)
}

// levelsPerValue is the depth that costs as much as another value. The loader splits the path of
// each value for each pattern that it knows.
const levelsPerValue = 10

// value measures a node. path has the keys that lead to it, each after a dot.
func (m *measurer) value(d *document, n *yaml.Node, path string, depth int) (err error) {
	line, before := n.Line, m.spent
	if n.Kind == yaml.AliasNode {
		d.aliases[n], n = true, n.Alias
	}
	if n.Tag == "!reset" || n.Tag == "!override" {
		d.resets++
	}
	m.spent.values += depth / levelsPerValue
	switch {
	case depth > maxDepth:
		err = fmt.Errorf("values are nested more than %d deep, which is the limit", maxDepth)
	case len(d.aliases) > maxAliases:
		err = fmt.Errorf("there are more than %d aliases, which is the limit", maxAliases)
	case len(path) > maxPathBytes:
		err = fmt.Errorf("a key and its parents have more than %d bytes, which is the limit", maxPathBytes)
	case n.Kind == yaml.ScalarNode:
		err = m.text(scalar(n), path, d.env)
	case n.Kind == yaml.MappingNode && path == ".services" && len(n.Content)/2 > maxServices:
		err = tooManyServices(len(n.Content) / 2)
	case n.Kind == yaml.MappingNode && len(n.Content)/2 > maxKeys:
		err = fmt.Errorf("a mapping has %d keys; the limit is %d", len(n.Content)/2, maxKeys)
	default:
		err = m.spend(size{values: 1})
	}
	if err != nil {
		return fmt.Errorf("line %d: %w", line, err)
	}
	if n.Kind == yaml.MappingNode {
		if strings.HasSuffix(path, ".pre_start") {
			m.spent.hooks++
		}
		err = m.mapping(d, n, path, depth)
		m.sizes[n] = m.spent.minus(before)
		return err
	}
	for i := 0; i < len(n.Content) && err == nil; i++ {
		err = m.value(d, n.Content[i], path, depth+1)
	}
	return err
}

func (m *measurer) mapping(d *document, n *yaml.Node, path string, depth int) (err error) {
	for i := 0; i+1 < len(n.Content) && err == nil; i += 2 {
		key, inner := scalar(n.Content[i]), path
		if key != mergeKey {
			inner += "." + key
		}
		if key == "" { // it may be a collection
			err = m.value(d, n.Content[i], path, depth+1)
		}
		if m.spent.bytes += len(key) + len(d.env[key]); err == nil {
			err = m.value(d, n.Content[i+1], inner, depth+1)
		}
	}
	return err
}

// valuesPerItem is the size of the mapping that the loader makes of an item in the short syntax,
// and of each port of a range.
const valuesPerItem = 4

// shortSyntax matches the paths of such items.
var shortSyntax = regexp.MustCompile(`\.(ports|volumes|depends_on|devices|secrets|configs|env_file)$`)

var portRange = regexp.MustCompile(`(\d+)-(\d+)(?:/\w*)?$`)

func (m *measurer) text(text, path string, env types.Mapping) error {
	// A name alone under "environment" stands for the variable's value.
	m.spent = m.spent.plus(size{values: 1, bytes: len(env[text])})
	if err := m.spendOnTemplate(text, env.Resolve); err != nil {
		return err
	}
	if shortSyntax.MatchString(path) {
		m.spent.values += valuesPerItem
	}
	if strings.HasSuffix(path, ".ports") && !strings.HasPrefix(path, ".x-") {
		expanded, _ := m.variables.substitute(text, env.Resolve)
		if found := portRange.FindStringSubmatch(expanded); found != nil {
			first, _ := strconv.ParseUint(found[1], 10, 16)
			last, _ := strconv.ParseUint(found[2], 10, 16)
			m.spent.values += valuesPerItem * max(int(last)-int(first), 0)
		}
	}
	return m.err()
}
