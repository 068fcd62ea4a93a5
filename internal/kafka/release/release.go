// Package release knows the API versions, features and configs of each Apache Kafka release.
//
// A release is a recorded profile. config.Catalog applies its differences to the tables of 4.3, the
// default. Package wire has the versions of the newest release. State machines do not import this
// package, because their configs select the rules. A rule that needs no public field is in
// groupcontrol.Store.
package release

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

//go:embed ranges.txt
var ranges string

// Release describes one Kafka release. It is immutable. A nil *Release stands for the default
// release, which need not be the newest.
type Release struct {
	name   string // "3.7"
	number [2]int // {3, 7}
	min    map[wire.Key]int16
	max    map[wire.Key]int16
	caps   map[wire.Key]int16 // see Capped
	legacy bool               // see WithLegacy

	profile  string // the text of the nearest recorded profile; "" for the default release's
	features []wire.Feature

	// These are set only for a release whose early access features were recorded.
	unstableMax      map[wire.Key]int16
	unstableFeatures []wire.Feature
}

// Find returns a release by a name such as "3.7". A patch number is ignored, because patch
// releases do not change APIs.
func Find(version string) (*Release, error) {
	name := strings.TrimPrefix(strings.TrimSpace(version), "v")
	if parts := strings.SplitN(name, ".", 3); len(parts) == 3 {
		if _, err := strconv.ParseUint(parts[2], 10, 8); err == nil {
			name = parts[0] + "." + parts[1]
		}
	}
	var known []string
	for line := range strings.Lines(ranges) {
		jar, apis, _ := strings.Cut(line, " ")
		if jar == "#" {
			continue
		}
		minor := jar[:strings.LastIndexByte(jar, '.')]
		if minor == name {
			return parse(name, apis)
		}
		known = append(known, minor)
	}
	return nil, fmt.Errorf("unknown Apache Kafka release; choose from %s", strings.Join(known, ", "))
}

func parse(name, apis string) (_ *Release, err error) {
	r := &Release{name: name}
	if r.number, err = parseNumber(name); err != nil {
		return nil, err
	}
	if r.min, r.max, err = parseRanges(apis); err != nil {
		return nil, err
	}
	return r, r.loadProfile()
}

// parseNumber parses the major and minor number at the start of name.
func parseNumber(name string) (number [2]int, err error) {
	if _, err := fmt.Sscanf(name, "%d.%d", &number[0], &number[1]); err != nil {
		return number, fmt.Errorf("release %q: %w", name, err)
	}
	return number, nil
}

// parseRanges parses a list of KEY:MIN-MAX.
func parseRanges(apis string) (min, max map[wire.Key]int16, err error) {
	min, max = map[wire.Key]int16{}, map[wire.Key]int16{}
	for api := range strings.FieldsSeq(apis) {
		var key, oldest, newest int16
		if _, err := fmt.Sscanf(api, "%d:%d-%d", &key, &oldest, &newest); err != nil {
			return nil, nil, fmt.Errorf("API range %q: %w", api, err)
		}
		min[wire.Key(key)], max[wire.Key(key)] = oldest, newest
	}
	return min, max, nil
}

func (r *Release) String() string { return r.orDefault().name }

// defaultNumber is the release that a nil *Release stands for. The tables of internal/kafka/config
// and [wire.Features] describe it.
var defaultNumber = [2]int{4, 3}

var defaultRelease = sync.OnceValue(func() *Release {
	r, _ := Find(fmt.Sprintf("%d.%d", defaultNumber[0], defaultNumber[1])) // a test checks that it exists
	return r
})

func (r *Release) orDefault() *Release {
	if r == nil {
		return defaultRelease()
	}
	return r
}

var newest = sync.OnceValue(func() *Release {
	all := strings.TrimSpace(ranges)
	jar, _, _ := strings.Cut(all[strings.LastIndexByte(all, '\n')+1:], " ")
	r, _ := Find(jar)
	return r
})

// Newest returns the newest release. It is served only if an option selects it.
func Newest() *Release { return newest() }

// Fitting returns the newest release if caps allow a request version that only it has. Otherwise it
// returns nil, for the default release.
func Fitting(caps map[wire.Key]int16) *Release {
	for key, version := range caps {
		if newest, ok := Newest().max[key]; ok && version >= 0 && !defaultRelease().Has(key, min(version, newest)) {
			return Newest()
		}
	}
	return nil
}

// Before reports whether the release is older than major.minor: 3.9 is Before(4, 0).
func (r *Release) Before(major, minor int) bool {
	have := defaultNumber
	if r != nil {
		have = r.number
	}
	return slices.Compare(have[:], []int{major, minor}) < 0
}

// Capped returns the release with a lower newest version for some APIs. A cap of -1 removes the API.
func (r *Release) Capped(caps map[wire.Key]int16) *Release {
	if len(caps) == 0 {
		return r
	}
	r = r.orDefault()
	capped := *r
	capped.max, capped.caps = maps.Clone(r.max), caps
	for key, version := range caps {
		if newest, ok := r.max[key]; ok {
			capped.max[key] = min(newest, version)
		}
	}
	return &capped
}

// WithLegacy returns the release with the old request versions that 4.0 removed (KIP-896).
func (r *Release) WithLegacy() *Release {
	if r.ServesLegacy() {
		return r
	}
	r = r.orDefault()
	old, _ := Find("3.9") // the last release that has them
	extended := *r
	extended.min, extended.legacy = maps.Clone(r.min), true
	for key, version := range old.min {
		if key < wire.ShareGroupHeartbeat { // see wire.Legacy
			extended.min[key] = version
		}
	}
	return &extended
}

// ServesLegacy reports whether the release has the old request versions that 4.0 removed.
func (r *Release) ServesLegacy() bool { return r != nil && r.legacy || r.Before(4, 0) }

// ExceedsCap reports whether a cap rules the API version out.
func (r *Release) ExceedsCap(key wire.Key, version int16) bool {
	newest, ok := r.orDefault().caps[key]
	return ok && version > newest
}

// Has reports whether the API version is old enough for the release.
func (r *Release) Has(key wire.Key, version int16) bool {
	newest, ok := r.orDefault().max[key]
	return ok && version <= newest
}

// Knows reports whether the API version is served under this release or under the default one.
// [wire.Accepted] also accepts the versions that only a newer release has.
func (r *Release) Knows(key wire.Key, version int16) bool {
	return wire.Accepted(key, version) && (r.Has(key, version) || defaultRelease().Has(key, version))
}

// Advertised is [wire.Advertised], limited to the release.
func (r *Release) Advertised(key wire.Key) (oldest, newest int16, ok bool) {
	r = r.orDefault()
	oldest, newest, ok = wire.Advertised(key)
	if r.ServesLegacy() {
		oldest = r.min[key]
	}
	return oldest, min(newest, r.max[key]), ok && r.Has(key, oldest)
}
