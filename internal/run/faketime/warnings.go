package faketime

import (
	"fmt"
	"go/version"
	"slices"
	"strings"
)

// testedReleases are the releases of Go with whose runtime .ci/run and .ci/soak test the tag. A test
// replaces it through the linker.
var testedReleases = "go1.27"

// Warnings returns what a program with the tag prints at its start. goVersion is runtime.Version.
func Warnings(goVersion string, hasPoller bool) (lines []string) {
	release, _, _ := strings.Cut(goVersion, " ") // the names of experiments may follow
	if !slices.Contains(strings.Split(testedReleases, ", "), version.Lang(release)) {
		lines = append(lines, fmt.Sprintf("the build tag faketime depends on Go's runtime, and is not tested with %s, only with %s; "+
			"if a test hangs or fails, repeat it without the tag", goVersion, testedReleases))
	}
	if !hasPoller {
		lines = append(lines, "the build tag faketime cannot find the network poller of Go's runtime; "+
			"calls to other processes can be many times slower, or time out; if so, remove the tag")
	}
	return lines
}
