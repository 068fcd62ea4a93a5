package designrules

import (
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// ourClosure matches the name of one of our function literals. Its groups are the package's folder and
// the function around the literal.
var ourClosure = regexp.MustCompile(`^` + regexp.QuoteMeta(module) + `/([\w/]+)\.([^\[]+?)\.func\d`)

// When the compiler inlines a function, it compiles that function's literals again for each call. A test
// has many calls of options and matchers, so an exported function that reaches a literal needs //go:noinline.
func TestUsersCompileNoClosures(t *testing.T) {
	long.Only(t)
	require.Empty(t, copiedClosures(functionsOfImporter(t, publicPackages(t)...)),
		"an importer compiles the literals of these functions; add //go:noinline to them, or to their exported callers")
}

func TestCopiedClosuresAreSeen(t *testing.T) {
	const folder = "tools/designrules/testdata/options"
	require.Equal(t, []string{folder + ".Direct", folder + ".helper"}, copiedClosures(functionsOfImporter(t, module+"/"+folder)))
}

// copiedClosures returns our functions whose literals are among an importer's functions. It omits the
// state machines, because the broker needs their iterators inlined, and users do not call them.
func copiedClosures(functions []string) (found []string) {
	for _, name := range functions {
		if m := ourClosure.FindStringSubmatch(name); m != nil && !withinAny(m[1], rulePackages) {
			found = append(found, m[1]+"."+m[2])
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}
