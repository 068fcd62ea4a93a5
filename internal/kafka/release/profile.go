package release

import (
	"embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// profiles holds what clienttests/conformance/releases/record has read from live brokers. Each line is a kind, a tab
// and the kind's columns.
//
//go:embed profiles
var profiles embed.FS

// The broker configs that enable a release's early access APIs and feature levels.
const (
	UnstableAPIs     = "unstable.api.versions.enable"
	UnstableFeatures = "unstable.feature.versions.enable"
)

// metadataVersions are the levels of metadata.version of the releases that were not recorded.
// Releases before 3.3 report no features.
var metadataVersions = map[string]int16{"3.3": 7, "3.4": 8, "3.5": 11, "3.7": 19, "3.8": 20}

// loadProfile reads the profile of the oldest recorded release that is not older than r. The
// default release counts as recorded, but needs no profile.
func (r *Release) loadProfile() error {
	r.features = wire.Features()
	files, _ := profiles.ReadDir("profiles") // sorted by name
	for _, file := range files {
		number, err := parseNumber(file.Name())
		if err != nil {
			return err
		}
		if slices.Compare(number[:], r.number[:]) < 0 {
			continue
		}
		if r.upToDefault() && slices.Compare(number[:], defaultNumber[:]) > 0 {
			break
		}
		data, _ := profiles.ReadFile("profiles/" + file.Name())
		r.profile = string(data)
		if r.features, err = parseFeatures(r.rows("feature")); err != nil {
			return err
		}
		if number == r.number {
			return r.loadUnstable()
		}
		break
	}
	r.features = slices.DeleteFunc(r.features, func(f wire.Feature) bool {
		return r.Before(3, 3) || f.Name == "kraft.version" && r.Before(3, 9)
	})
	for i, f := range r.features {
		if level, ok := metadataVersions[r.name]; ok && f.Name == "metadata.version" {
			r.features[i].Max, r.features[i].Finalized = level, level
		}
	}
	return nil
}

func (r *Release) upToDefault() bool { return slices.Compare(r.number[:], defaultNumber[:]) <= 0 }

func (r *Release) loadUnstable() (err error) {
	if r.unstableFeatures, err = parseFeatures(r.rows("unstable-feature")); err != nil {
		return err
	}
	_, r.unstableMax, err = parseRanges(r.rows("unstable-apis"))
	return err
}

// rows returns the profile's lines of one kind, without the first column.
func (r *Release) rows(kind string) string {
	var rows strings.Builder
	for line := range strings.Lines(r.profile) {
		if first, rest, _ := strings.Cut(line, "\t"); first == kind {
			rows.WriteString(rest)
		}
	}
	return rows.String()
}

func parseFeatures(rows string) (features []wire.Feature, err error) {
	for line := range strings.Lines(rows) {
		var f wire.Feature
		if _, err := fmt.Sscan(line, &f.Name, &f.Min, &f.Max, &f.Finalized); err != nil {
			return nil, fmt.Errorf("feature %q: %w", line, err)
		}
		features = append(features, f)
	}
	return features, nil
}

// Configured returns the release with the early access APIs and features that the static broker
// configs enable.
func (r *Release) Configured(configs map[string]string) *Release {
	if r == nil || r.unstableFeatures == nil {
		return r
	}
	enabled := func(name string) bool { return strings.EqualFold(strings.TrimSpace(configs[name]), "true") }
	configured := *r
	if enabled(UnstableAPIs) {
		configured.max = maps.Clone(r.max)
		maps.Copy(configured.max, r.unstableMax)
	}
	if enabled(UnstableFeatures) {
		configured.features = r.unstableFeatures
	}
	return &configured
}

// Features returns the features that a new cluster of the release supports and has finalized,
// sorted by name. Clients choose protocols by features: one that saw transaction.version 2 would
// skip AddPartitionsToTxn, which older Produce versions need.
func (r *Release) Features() []wire.Feature {
	if r == nil {
		return wire.Features()
	}
	features := slices.Clone(r.features)
	for i, f := range features {
		// Level 2 needs these versions (KIP-890).
		if f.Name == "transaction.version" && (r.ExceedsCap(wire.Produce, 12) || r.ExceedsCap(wire.EndTxn, 5) || r.ExceedsCap(wire.TxnOffsetCommit, 5)) {
			features[i].Max, features[i].Finalized = 1, 1
		}
	}
	return features
}

// ChangesConfigs reports whether the release's configs differ from those of the default release.
func (r *Release) ChangesConfigs() bool { return r != nil && r.profile != "" }

// Configs returns how the release's configs of one kind ("broker", "topic" or "group") differ from
// the default release's. changed holds rows in the format of the tables in internal/kafka/config.
func (r *Release) Configs(kind string) (changed string, removed []string) {
	return r.rows(kind), strings.Fields(r.rows("no-" + kind))
}
