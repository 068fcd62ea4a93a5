package compose

import (
	"fmt"
	"strings"

	"github.com/compose-spec/compose-go/v2/template"
)

// The limits of a project. The loader has almost none of its own.
const (
	maxFileBytes = 1 << 20
	maxServices  = 1000
	maxDocuments = 1000 // a file counts each time it is read
	maxValues    = 50_000
	maxTextBytes = 16 << 20
	maxDepth     = 50 // of YAML, ${A:-${B}}, include and extends

	// The loader's time grows with the square of these.
	maxKeys      = 5000 // of one mapping
	maxAliases   = 5000 // in one document
	maxPathBytes = 1000 // of a key and its parents
)

// size is an amount of expanded input. hooks is the number of pre_start hooks in it.
type size struct{ values, bytes, hooks int }

func (s size) plus(t size) size {
	return size{s.values + t.values, s.bytes + t.bytes, s.hooks + t.hooks}
}

func (s size) minus(t size) size {
	return size{s.values - t.values, s.bytes - t.bytes, s.hooks - t.hooks}
}

// budget adds up the input that has to be processed. A part counts each time it is used.
type budget struct{ spent size }

// spend adds s and returns an error if the total exceeds a limit.
func (b *budget) spend(s size) error {
	b.spent = b.spent.plus(s)
	return b.err()
}

func (b *budget) err() error {
	switch {
	case b.spent.values > maxValues:
		return fmt.Errorf("the files expand to more than %d values, which is the limit", maxValues)
	case b.spent.bytes > maxTextBytes:
		return fmt.Errorf("the files expand to more than %d MiB, which is the limit", maxTextBytes>>20)
	}
	return nil
}

// spendOnTemplate accounts for a text with variables, without expanding it. If lookup is nil, the
// caller accounts for their values.
func (b *budget) spendOnTemplate(text string, lookup template.Mapping) error {
	for line := range strings.Lines(text) {
		// The loader reads the rest of a line again after each ${NAME:-DEFAULT} or the like. In an
		// env file, an octal escape can hide one.
		passes, depth := 1+strings.Count(line, `\0`), 0
		for i := 0; i < len(line) && b.err() == nil; i++ {
			if line[i] == '}' {
				depth = max(depth-1, 0)
			}
			if line[i] != '$' {
				continue
			}
			b.spent.values++
			rest, braced := strings.CutPrefix(line[i+1:], "{")
			if !braced && strings.HasPrefix(rest, "$") {
				i++
				continue
			}
			after := strings.TrimLeftFunc(rest, isInName)
			if lookup != nil {
				value, _ := lookup(rest[:len(rest)-len(after)])
				b.spent.bytes += len(value)
			}
			if !braced {
				continue
			}
			if depth++; depth > maxDepth {
				return fmt.Errorf("variables are nested more than %d deep, which is the limit", maxDepth)
			}
			if !strings.HasPrefix(after, "}") {
				passes++
			}
		}
		if err := b.spend(size{bytes: len(line) * min(passes, maxTextBytes/len(line)+1)}); err != nil {
			return err
		}
	}
	return nil
}

func isInName(r rune) bool {
	return r == '_' || '0' <= r && r <= '9' || 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z'
}
