// Package dockerimage interprets the tags and variables of Kafka's and Redpanda's container images.
package dockerimage

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
)

// Releases of Apache Kafka that stand for several images.
const (
	OldestRelease        = "2.8"
	LastZooKeeperRelease = "3.9"
	// RedpandaRelease accepts the old request versions that Kafka 4 removed, as Redpanda does.
	RedpandaRelease = LastZooKeeperRelease
)

var tagVersion = regexp.MustCompile(`^(\d{1,2})(?:\.(\d{1,2}))?\b`)

// Release returns the release of Apache Kafka that is closest to an image's tag, or "" for the
// default one. A tag that is newer than all known releases also gets the default. ok is false if the
// tag does not start with a version.
func Release(tag string, confluent bool) (name string, ok bool) {
	major, minor, ok := parseTag(tag, confluent)
	if !ok {
		return "", false
	}
	name = fmt.Sprintf("%d.%d", major, minor)
	switch _, err := release.Find(name); {
	case major < 3:
		return OldestRelease, true
	case major == 3 && err != nil:
		return LastZooKeeperRelease, true
	case err != nil:
		return "", true
	}
	return name, true
}

// NamesOther reports whether a tag names another release than version, which is "" for the default
// one. A tag such as "3" names all releases of its major version, and "latest" names none.
func NamesOther(tag string, confluent bool, version string) bool {
	major, minor, ok := parseTag(tag, confluent)
	r, _ := release.Find(version) // nil for the default release
	if minor == anyMinor {
		return ok && !strings.HasPrefix(r.String(), fmt.Sprint(major, "."))
	}
	return ok && r.String() != fmt.Sprint(major, ".", minor)
}

// anyMinor is the minor version of a tag that has only a major one.
const anyMinor = -1

// parseTag returns the version of Kafka in a tag. For Confluent's releases before 6.0, only the
// fact that it is older than 2.8 is right.
func parseTag(tag string, confluent bool) (major, minor int, ok bool) {
	m := tagVersion.FindStringSubmatch(tag)
	if m == nil {
		return 0, 0, false
	}
	major, _ = strconv.Atoi(m[1])
	minor, err := strconv.Atoi(m[2])
	if err != nil {
		minor = anyMinor
	}
	if confluent && major == 6 && minor != anyMinor { // its release 6.0 has Kafka 2.6
		minor += 6
	}
	if confluent { // its release 7.0 has Kafka 3.0, and 8.0 has 4.0
		major -= 4
	}
	return major, minor, true
}

// Support says what fakekafka does with a broker setting.
type Support int

// The kinds of support.
const (
	Unknown     Support = iota // the release of Kafka ignores it too
	Implemented                // it takes effect, or the broker rejects its value
	Tuning                     // it has no effect, and no client can notice that
	Missing                    // it has no effect, although it has one in Kafka
)

// SupportFor classifies a setting for a release of Kafka, or for the default one if version is "".
func SupportFor(version, name, value string) Support {
	r, _ := release.Find(version) // nil for the default release
	catalog := config.For(r)
	switch noEffect, _ := catalog.Check(name, value); {
	case !catalog.IsBrokerSetting(name) || catalog.Ignores(name):
		return Unknown
	case !noEffect:
		return Implemented
	case config.IsHarmless(name):
		return Tuning
	}
	return Missing
}
