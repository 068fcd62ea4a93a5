package designrules

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var (
	// instantiation matches the name of a function with type arguments.
	instantiation = regexp.MustCompile(`^\S+\[`)
	// nonStandard matches an instantiation of the generics of any module, or with the types of one.
	// Only their import paths have a dot before a slash.
	nonStandard = regexp.MustCompile(`\w\.[a-z]+/`)
	// ofClient matches an instantiation for franz-go's client, which the users of its adapter import anyway.
	ofClient = regexp.MustCompile(`franz-go/pkg/kgo\.`)
)

// The compiler instantiates the methods of every generic type that an imported name reaches, through
// fields and method signatures, in each importing package. That adds seconds to each edit of a user's
// test. Package internal/collections/concurrent shows how to avoid it.
func TestUsersCompileNoGenericInternals(t *testing.T) {
	long.Only(t)
	found := instantiations(functionsOfImporter(t, publicPackages(t)...))
	require.Empty(t, found[:min(len(found), 10)], "a package that imports ours compiles %d instantiations", len(found))
}

func TestInstantiationsAreSeen(t *testing.T) {
	found := instantiations(functionsOfImporter(t, module+"/tools/designrules/testdata/leaky"))
	for _, how := range []string{"inField", "inSignature"} {
		require.True(t, slices.ContainsFunc(found, func(name string) bool { return strings.Contains(name, how) }), "%s is not in %q", how, found)
	}
}

// instantiations returns the functions that are instantiations caused by our code or our libraries.
func instantiations(functions []string) (found []string) {
	for _, name := range functions {
		isCausedByUs := strings.Contains(name, module) || nonStandard.MatchString(name) && !ofClient.MatchString(name)
		if instantiation.MatchString(name) && isCausedByUs && !strings.HasPrefix(name, "type:") {
			found = append(found, fmt.Sprintf("%.200s", name))
		}
	}
	return found
}
