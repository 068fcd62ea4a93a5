package jsonschema

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"sync"

	library "github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// program is a compiled schema.
type program struct {
	root     *library.Schema
	unusable error // why the schema cannot validate, if so

	// The library passes no state to callbacks, so one validation runs at a time.
	mu    sync.Mutex
	steps int // that remain
	// guess is the result of a pattern that is not enforced. guessed records that it was used.
	guess, guessed bool
}

var errNoSteps = errors.New("no steps remain")

func (p *program) spend(steps int) bool {
	p.steps = max(p.steps-steps, -1)
	return p.steps >= 0
}

// instrument makes s count its work, which $ref can make exponential. The library checks the format
// before it applies any subschema, and returns at once if that check fails.
func (p *program) instrument(s *library.Schema) {
	if s.Enum != nil {
		s.Extensions = append(s.Extensions, newValueSet(p, s.Enum.Values, false))
	}
	if s.Const != nil {
		s.Extensions = append(s.Extensions, newValueSet(p, []any{*s.Const}, true))
	}
	s.Enum, s.Const = nil, nil

	own := 1 + len(forSameValue(s)) + (len(s.Required)+len(s.Dependencies)+len(s.DependentRequired))/4
	for _, names := range s.DependentRequired {
		own += len(names) / 4
	}
	for _, dependency := range s.Dependencies {
		names, _ := dependency.([]string)
		own += len(names) / 4
	}
	original, counting := s.Format, &library.Format{}
	if original != nil && original.Name == "regex" {
		original = nil // It would add to the patterns of the schema.
	} else if original != nil {
		counting.Name = original.Name
	}
	counting.Validate = func(v any) error {
		steps := own
		switch v := v.(type) {
		case map[string]any:
			steps += len(v) + len(v)*min(len(s.PatternProperties), 1000)
		case []any:
			if steps += len(v); s.UniqueItems {
				steps += len(appendKey(nil, v)) / 8
			}
		case string:
			steps += len(v) / 256
		case json.Number:
			steps += len(v) / 32
		}
		if !p.spend(steps) {
			return errNoSteps
		}
		if original != nil {
			return original.Validate(v)
		}
		return nil
	}
	s.Format = counting
}

// valueSet replaces the library's enum and const, which search a list without counting the work.
type valueSet struct {
	program *program
	values  []any
	keys    map[string]bool
	isConst bool
}

func newValueSet(p *program, values []any, isConst bool) *valueSet {
	set := &valueSet{p, values, map[string]bool{}, isConst}
	for _, v := range values {
		set.keys[string(appendKey(nil, v))] = true
	}
	return set
}

func (set *valueSet) Validate(ctx *library.ValidatorContext, v any) {
	if !set.program.spend(0) {
		return
	}
	key := appendKey(nil, v)
	switch set.program.spend(len(key) / 16); {
	case set.keys[string(key)]:
	case set.isConst:
		ctx.AddError(&kind.Const{Got: v, Want: set.values[0]})
	default:
		ctx.AddError(&kind.Enum{Got: v, Want: set.values})
	}
}

// appendKey appends a text that is the same for equal values, such as 1 and 1.0.
func appendKey(dst []byte, v any) []byte {
	switch v := v.(type) {
	case string:
		return jsontree.AppendString(dst, v)
	case json.Number:
		r, _ := new(big.Rat).SetString(string(v))
		return append(dst, r.RatString()...)
	case []any:
		dst = append(dst, '[')
		for _, item := range v {
			dst = append(appendKey(dst, item), ',')
		}
		return append(dst, ']')
	case map[string]any:
		dst = append(dst, '{')
		for _, key := range slices.Sorted(maps.Keys(v)) {
			dst = append(appendKey(jsontree.AppendString(dst, key), v[key]), ',')
		}
		return append(dst, '}')
	}
	return fmt.Append(dst, v)
}

// validate checks a document whose text has the given size.
func (p *program) validate(document jsontree.View, size int) (err error) {
	if p.unusable != nil {
		return p.unusable
	}
	value, depth, err := instance(document)
	if err != nil {
		return err
	}
	// Each step can leave an error that holds a copy of its path.
	limit := 500_000/(1+depth/4) + 3*size

	p.mu.Lock()
	defer p.mu.Unlock()
	defer recoverLibrary(&err)
	p.steps, p.guess, p.guessed = limit, true, false
	err = p.root.Validate(value)
	if err != nil && p.guessed {
		if p.guess = false; p.root.Validate(value) == nil {
			err = nil
		}
	}
	if !p.spend(0) {
		return fmt.Errorf("validation exceeds the limit of %d steps for a document of this size", limit)
	}
	invalid, ok := err.(*library.ValidationError)
	if !ok {
		return err
	}
	path, text := mainCause(invalid)
	if len(path) > 0 {
		text = fieldPath(value, path) + ": " + text
	}
	return errors.New(text)
}

// instance converts a document to the types that the library reads, and returns its nesting. It
// rejects numbers that are too large for exact arithmetic.
func instance(v jsontree.View) (value any, depth int, err error) {
	switch v.Kind {
	case jsontree.Array:
		items := make([]any, 0, v.Len())
		for _, item := range v.Items() {
			value, inner, err := instance(item)
			if err != nil {
				return nil, 0, err
			}
			items, depth = append(items, value), max(depth, inner+1)
		}
		return items, depth, nil
	case jsontree.Object:
		entries := v.Members()
		members := make(map[string]any, len(entries))
		for _, m := range entries {
			value, inner, err := instance(m.Value)
			if err != nil {
				return nil, 0, err
			}
			members[m.Key], depth = value, max(depth, inner+1)
		}
		return members, depth, nil
	case jsontree.Number:
		err = jsontree.CheckNumber(v.Text)
	}
	return v.Plain(), 0, err
}

// fieldPath formats a path within the result of instance, such as lines[0].price.
func fieldPath(value any, path []string) string {
	var text strings.Builder
	for _, step := range path {
		items, _ := value.([]any)
		if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(items) {
			text.WriteString("[" + step + "]")
			value = items[i]
		} else {
			text.WriteString("." + jsontree.Clip(step))
			members, _ := value.(map[string]any)
			value = members[step]
		}
	}
	return strings.TrimPrefix(text.String(), ".")
}

// mainCause selects one error from the library's tree of errors. It prefers the deepest value,
// because that is usually in the branch of a union that the author meant.
func mainCause(root *library.ValidationError) (path []string, text string) {
	var leaves []*library.ValidationError
	for queue := []*library.ValidationError{root}; len(queue) > 0; queue = queue[1:] {
		switch e := queue[0]; e.ErrorKind.(type) {
		case *kind.PropertyNames, *kind.Contains, *kind.MinContains:
			leaves = append(leaves, e)
		default:
			if queue = append(queue, e.Causes...); len(e.Causes) == 0 {
				leaves = append(leaves, e)
			}
		}
	}
	aboutType := func(e *library.ValidationError) int {
		if _, ok := e.ErrorKind.(*kind.Type); ok {
			return 1
		}
		return 0
	}
	best := slices.MinFunc(leaves, func(a, b *library.ValidationError) int {
		return cmp.Or(len(b.InstanceLocation)-len(a.InstanceLocation), slices.Compare(a.InstanceLocation, b.InstanceLocation),
			aboutType(a)-aboutType(b), strings.Compare(a.SchemaURL, b.SchemaURL))
	})
	switch k := best.ErrorKind.(type) {
	case *kind.AdditionalProperties:
		slices.Sort(k.Properties)
	case *kind.Format:
		return best.InstanceLocation, fmt.Sprintf("%s is not a valid %s: %s", jsontree.Quote(fmt.Sprint(k.Got)), k.Want, jsontree.Clip(k.Err.Error()))
	case *kind.Type: // Name the types of all branches.
		for _, e := range leaves {
			if other, ok := e.ErrorKind.(*kind.Type); ok && slices.Equal(e.InstanceLocation, best.InstanceLocation) {
				k.Want = slices.Compact(slices.Sorted(slices.Values(slices.Concat(k.Want, other.Want))))
			}
		}
	}
	return best.InstanceLocation, jsontree.Clip(best.ErrorKind.LocalizedString(message.NewPrinter(language.English)))
}
