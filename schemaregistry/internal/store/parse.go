package store

import (
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

const (
	// maxTotalBytes limits the text of a schema together with all that it refers to.
	maxTotalBytes = 4 << 20
	// maxCachedBytes limits the cache of parsed schemas, measured in the same way.
	maxCachedBytes = 32 << 20
)

// cacheShare is the part of a limited memory that the cached texts may have. Their parsed forms are
// many times larger.
const cacheShare = 256

type parseCache struct {
	schemas        map[*definition]format.Schema
	bytes, largest int
	stale          bool // a version was removed, so a reference may now mean another schema
	limit          int
}

func newParseCache(memory int64) parseCache {
	if memory == 0 {
		return parseCache{limit: maxCachedBytes}
	}
	return parseCache{limit: int(min(memory/cacheShare, maxCachedBytes))}
}

// wants reports whether to keep a schema that no operation has asked for yet.
func (c *parseCache) wants(def *definition) bool {
	return c.schemas[def] == nil && len(def.Text) <= c.limit
}

func (c *parseCache) add(def *definition, parsed format.Schema, size int) {
	c.schemas[def] = parsed
	c.bytes, c.largest = c.bytes+size, max(c.largest, size)
}

// trim runs between operations, so that one operation parses each schema at most once. The largest
// schema does not count, or one beyond the limit would be parsed again for each record.
func (c *parseCache) trim() {
	if c.schemas == nil || c.stale || c.bytes-c.largest > c.limit {
		*c = parseCache{schemas: map[*definition]format.Schema{}, limit: c.limit}
	}
}

// parsed returns the parsed form of a stored schema.
func (s *Store) parsed(def *definition) (format.Schema, error) {
	if parsed := s.cache.schemas[def]; parsed != nil {
		return parsed, nil
	}
	parsed, size, err := s.parse(def.Schema)
	if err != nil {
		return nil, fmt.Errorf("the stored schema %d is invalid: %w", def.id, err)
	}
	s.cache.add(def, parsed, size)
	return parsed, nil
}

// parse also returns the size of the schema with its references.
func (s *Store) parse(schema Schema) (format.Schema, int, error) {
	language, ok := s.languages[schema.Type]
	if !ok {
		return nil, 0, fmt.Errorf("the schema type %.40q is not one of %s", schema.Type, strings.Join(s.Types(), ", "))
	}
	walk := referenceWalk{store: s, heights: map[*definition]int{}}
	if _, err := walk.visit(schema, 0); err != nil {
		return nil, 0, err
	}
	references := make([]format.Reference, len(schema.References))
	for i, ref := range schema.References {
		parsed, err := s.parsed(s.subjects[ref.Subject].version(ref.Version).def)
		if err != nil {
			return nil, 0, err
		}
		references[i] = format.Reference{Name: ref.Name, Schema: parsed}
	}
	parsed, err := language.Parse(schema.Text, references)
	return parsed, walk.bytes, err
}

// referenceWalk checks that all references exist and are within the limits. A cycle, which only an
// import can create, exceeds the depth.
type referenceWalk struct {
	store   *Store
	heights map[*definition]int
	bytes   int
}

var errTooDeep = fmt.Errorf("the references are nested more than %d deep", format.MaxDepth)

// visit returns the length of the longest chain of references below a schema.
func (w *referenceWalk) visit(schema Schema, depth int) (height int, err error) {
	if w.bytes += len(schema.Text); w.bytes > maxTotalBytes {
		return 0, fmt.Errorf("the schema and its references have more than %d MiB", maxTotalBytes>>20)
	}
	for _, ref := range schema.References {
		v := w.store.subjects[ref.Subject].version(ref.Version)
		switch {
		case v == nil:
			return 0, missingReference(ref)
		case v.def.Type != schema.Type:
			return 0, fmt.Errorf("the reference %.200q has the type %s", ref.Name, v.def.Type)
		case depth >= format.MaxDepth:
			return 0, errTooDeep
		}
		below, seen := w.heights[v.def]
		if !seen {
			if below, err = w.visit(v.def.Schema, depth+1); err != nil {
				return 0, err
			}
			w.heights[v.def] = below
		}
		if height = max(height, below+1); height > format.MaxDepth {
			return 0, errTooDeep
		}
		if len(w.heights) > format.MaxReferences {
			return 0, errTooManyReferences
		}
	}
	return height, nil
}

var errTooManyReferences = fmt.Errorf("the schema refers to more than %d others", format.MaxReferences)

func missingReference(ref schemas.Reference) error {
	return fmt.Errorf("the reference %.200q names version %d of subject %.200q, which does not exist", ref.Name, ref.Version, ref.Subject)
}
