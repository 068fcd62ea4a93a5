package config

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/release"
)

var newest *Catalog

func catalogOf(t *testing.T, version string) *Catalog {
	r, err := release.Find(version)
	require.NoError(t, err)
	return For(r)
}

func TestRecordedCatalogsAreConsistent(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"3.6", "3.9", "4.0", "4.1", "4.4"} {
		c := catalogOf(t, version)
		for _, all := range []*defs{c.broker, c.topic, c.group} {
			for _, d := range all.sorted {
				require.NotZero(t, d.typ, "%s %s", version, d.name)
				if d.defaultText != nil {
					_, err := d.parse(*d.defaultText)
					require.NoError(t, err, version)
				}
				for _, s := range d.brokers {
					require.NotNil(t, c.brokerDef(s.name), "%s: %s from %s", version, d.name, s.name)
				}
			}
		}
		require.NoError(t, checkConstraints(&Values{catalog: c}), version)
	}
	require.Nil(t, catalogOf(t, "4.3"))
}

func TestCheckFollowsRelease(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		version, name, value string
		noEffect             bool
		err                  string
	}{
		{"3.9", "log.message.timestamp.difference.max.ms", "1", false, ""},
		{"3.9", "log.message.timestamp.difference.max.ms", "-1", false, "at least 0"},
		{"4.0", "log.message.timestamp.difference.max.ms", "1", false, "Apache Kafka 4.0 has no broker config"},
		{"3.9", "zookeeper.connect", "zk:2181", true, ""},
		{"3.9", "group.streams.max.size", "many", true, ""},
		{"3.9", "group.coordinator.rebalance.protocols", "classic,streams", false, "must be one of"},
		{"3.9", "num.partition", "1", false, "did you mean num.partitions?"},
		{"4.0", "group.share.enable", "true", true, ""},
		{"4.1", "group.share.enable", "true", false, ""},
		{"4.2", "group.share.enable", "true", true, ""},
		{"4.3", "group.share.enable", "true", false, "has no broker config"},
		{"4.3", "unstable.api.versions.enable", "true", true, ""},
	} {
		noEffect, err := catalogOf(t, c.version).Check(c.name, c.value)
		require.Equal(t, c.noEffect, noEffect, c)
		if c.err == "" {
			require.NoError(t, err, c)
		} else {
			require.ErrorContains(t, err, c.err, c)
		}
	}
	require.Equal(t, "[hidden]", catalogOf(t, "3.9").Redact("password.encoder.secret", "s"))
}

func TestAbsentConfigsAreIgnored(t *testing.T) {
	t.Parallel()
	defaults, err := NewDefaults(catalogOf(t, "3.6"), nil)
	require.NoError(t, err)
	c, err := New(Start{Defaults: defaults, PerBroker: map[int32]map[string]string{1: {}},
		Static: map[string]string{"compression.gzip.level": "3", "group.consumer.assignment.interval.ms": "500"}})
	require.NoError(t, err)
	level := "4"
	c.CreateTopic("stored", []Setting{{"compression.gzip.level", &level}})
	require.EqualValues(t, -1, c.Topic("stored").CompressionGzipLevel)
	require.Zero(t, c.Broker(1).Int("group.consumer.assignment.interval.ms"))
}
