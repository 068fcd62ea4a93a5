package main

import (
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/servecmd"
)

// version is set by the linker in a release build; see tools/dist.
var version string

// versionLine returns the output of -version.
func versionLine() string {
	info, _ := debug.ReadBuildInfo()
	return fmt.Sprintf("fakekafka %s, tested against Apache Kafka %s", buildVersion(version, info), servecmd.KafkaVersion)
}

// buildVersion returns the release's version, or else the module's version, or else the commit.
// It returns "devel" if the build recorded none of them, as "go run" does. info may be nil.
func buildVersion(release string, info *debug.BuildInfo) string {
	if release != "" {
		return release
	}
	if info == nil {
		return "devel"
	}
	if v, ok := strings.CutPrefix(info.Main.Version, "v"); ok {
		return v
	}
	commit, dirty := "devel", ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = s.Value[:min(12, len(s.Value))]
		case s.Key == "vcs.modified" && s.Value == "true":
			dirty = "+dirty"
		}
	}
	return commit + dirty
}
