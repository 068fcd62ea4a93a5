package api

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The module clienttests/web checks requests and responses against the specification.
func TestSpecificationListsEveryRoute(t *testing.T) {
	var specified []string
	var path string
	for _, m := range regexp.MustCompile(`(?m)^  (/\S+):|^    (get|post|put|patch|delete):`).FindAllStringSubmatch(string(specification), -1) {
		if m[1] != "" {
			path = m[1]
		} else {
			specified = append(specified, strings.ToUpper(m[2])+" "+path)
		}
	}
	require.ElementsMatch(t, specified, append(slices.Collect(maps.Keys(new(server).routes())), "GET /healthz"))
}
