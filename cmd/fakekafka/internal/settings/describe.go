package settings

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
)

// description is the state of one call of Describe.
type description struct {
	Image
	spec  clusterspec.Spec // the result so far
	flags clusterspec.Spec
	log   *slog.Logger
}

// Describe returns base with what the settings and the image add: the values that have an effect, and
// the users, key stores and topics. flags is what the caller will merge over the result. Describe
// needs it to know the release, and to read no file that a flag replaces. It does not change the set.
func (s Set) Describe(base clusterspec.Spec, image Image, flags clusterspec.Spec, log *slog.Logger) (clusterspec.Spec, error) {
	s, version := maps.Clone(s), cmp.Or(flags.Version, base.Version)
	d := &description{Image: image, spec: base, flags: flags, log: log}
	s.yieldTo(flags, log)
	if err := s.takeSecurity(d); err != nil {
		return base, err
	}
	topics, err := clusterspec.ParseTopics(image.Topics)
	if err != nil {
		return base, fmt.Errorf("KAFKA_CREATE_TOPICS: %w", err)
	}
	for i := range topics {
		topics[i].Configs = lastOfEach(topics[i].Configs)
	}
	added := clusterspec.Spec{ID: image.ClusterID, Topics: topics, ZooKeeper: new(s.UsesZooKeeper(image, version)), Settings: s.resolve(version, d)}
	added.Container = image.fromVariables
	return d.spec.Merge(added), nil
}

// lastOfEach returns the last KEY=VALUE of each key, which is the one that kafka-topics uses.
func lastOfEach(configs []string) (last []string) {
	seen := map[string]bool{}
	for _, pair := range slices.Backward(configs) {
		if key, _, _ := strings.Cut(pair, "="); !seen[key] {
			last, seen[key] = append(last, pair), true
		}
	}
	slices.Reverse(last)
	return last
}

// UsesZooKeeper reports whether the settings describe a broker in ZooKeeper mode. If version is "",
// the release is not known, and only the settings decide.
func (s Set) UsesZooKeeper(image Image, version string) bool {
	r, _ := release.Find(cmp.Or(version, dockerimage.LastZooKeeperRelease)) // the broker reports an unknown one
	return r.UsesZooKeeper(cmp.Or(s.Get("process.roles"), image.Roles), cmp.Or(s.Get("zookeeper.connect"), image.ZooKeeper))
}
