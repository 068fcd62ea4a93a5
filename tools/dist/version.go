package main

import (
	"fmt"
	"regexp"
)

const number = `(?:0|[1-9]\d*)`

var versionPattern = regexp.MustCompile(`^v?(` + number + `\.` + number + `\.` + number + `(?:-(?:alpha|beta|rc)\.?` + number + `)?)$`)

// parseVersion accepts the semantic versions that have an equivalent in Python.
func parseVersion(s string) (string, error) {
	m := versionPattern.FindStringSubmatch(s)
	if m == nil {
		return "", fmt.Errorf("version %q: give X.Y.Z, optionally followed by -alpha.N, -beta.N or -rc.N", s)
	}
	return m[1], nil
}

// developmentVersion returns the version of a commit that is not a release. It sorts before every
// release. clients/python/hatch_build.py uses the same form.
func developmentVersion(commit string, modified bool) string {
	version := "0.0.0-dev.g" + commit[:12]
	if modified {
		version += ".dirty"
	}
	return version
}
