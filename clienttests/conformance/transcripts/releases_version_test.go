//go:build long

package main_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func start(t *testing.T, version string, options ...fakekafka.Option) (*fakekafka.Cluster, *probe) {
	k := fakekafka.Start(t, append(options, fakekafka.Version(version))...)
	return k, newProbe(t, k.Bootstrap())
}

// take returns the notes since the last call.
func (p *probe) take() string {
	defer p.out.Reset()
	return p.out.String()
}

func TestOldConfigsSurviveEveryRelease(t *testing.T) {
	t.Parallel()
	const difference = "message.timestamp.difference.max.ms"
	dir := fakekafka.DataDir(t.TempDir())
	k, p := start(t, "3.9", dir)
	require.True(t, p.create("old", difference+"=60000", "segment.bytes=1000", "compression.gzip.level=5"))
	p.set(broker, "", "log.segment.bytes=2000")
	p.set(broker, "", "min.insync.replicas=1")
	require.NotContains(t, p.take(), "INVALID")
	require.NoError(t, k.Topic("old").Produce(fakekafka.V("first")))
	k.Close()

	for i, version := range []string{"4.3", "3.6", "4.0", "2.8", "4.1", "3.9"} {
		k, p := start(t, version, dir)
		require.Equal(t, "first", string(k.Topic("old").Records()[0].Value), version)
		p.set(topic, "old", fmt.Sprint("retention.bytes=", 1_000_000+i))
		p.set(broker, "", fmt.Sprint("log.retention.bytes=", 1_000_000+i))
		require.NotContains(t, p.take(), "INVALID", "stored configs must not block other changes in %s", version)
		p.produce("old")
		require.Equal(t, version >= "4", strings.Contains(p.take(), "[NONE "), "only releases that have the limit apply it: %s", version)
		p.describe(topic, "old", "segment.bytes", "compression.gzip.level")
		p.describe(broker, "", "min.insync.replicas")
		got := p.take()
		require.Contains(t, got, "segment.bytes=1000 ", version)
		require.Contains(t, got, "min.insync.replicas=1 ", version)
		require.Equal(t, version >= "3.9", strings.Contains(got, "compression.gzip.level=5 "), version)
		k.Close()
	}
}

func TestFeaturesAndGroupsSurviveEveryRelease(t *testing.T) {
	t.Parallel()
	dir := fakekafka.DataDir(t.TempDir())
	k, p := start(t, "4.1", dir, fakekafka.Topic("plain", 1))
	p.upgrade("share.version")
	p.set(group, "workers", "share.isolation.level=read_committed")
	p.heartbeats()
	require.Contains(t, p.take(), "ShareGroupHeartbeat: NONE")
	groups := len(k.Groups())
	m := k.Join("app", fakekafka.Member{Topics: []string{"plain"}, Protocol: fakekafka.Consumer})
	m.AwaitOwned(t, map[string][]int32{"plain": {0}})
	require.Zero(t, m.Commit("plain", 0, 7))
	k.Close()

	for _, version := range []string{"3.9", "2.8", "4.0", "3.6", "4.3", "4.1"} {
		k, p := start(t, version, dir)
		k.Group("app").RequireCommitted(t, "plain", 0, 7)
		require.Len(t, k.Groups(), groups+1, version)
		p.features()
		p.describe(group, "workers", "share.isolation.level")
		got := p.take()
		require.Equal(t, version >= "4.1", strings.Contains(got, "finalized share.version 1-1"), version)
		require.Equal(t, version >= "4.1", strings.Contains(got, "=read_committed"), version)
		p.set(topic, "plain", "retention.bytes=1000000") // stores the configs and features again
		k.Close()
	}
}

// Without eligible leader replicas, Kafka's controller never writes an empty ISR.
func TestLastReplicaStaysInISRWithoutELR(t *testing.T) {
	t.Parallel()
	for version, keeps := range map[string]bool{"3.9": true, "4.0": true, "4.1": false} {
		k, _ := start(t, version, fakekafka.Brokers(3), fakekafka.Topic("t", 1, fakekafka.Replicas(2)))
		topic := k.Topic("t")
		leader, follower := topic.Leader(0), topic.Followers(0)[0]
		require.NoError(t, k.Broker(follower).Stop())
		require.NoError(t, topic.Produce(fakekafka.V("only on the leader")))
		require.NoError(t, k.Broker(leader).Kill())
		require.NoError(t, k.Broker(follower).Start())
		require.Equal(t, -1, topic.Leader(0), version)
		if keeps {
			require.Equal(t, []int{leader}, topic.ISR(0), version)
		} else {
			require.Empty(t, topic.ISR(0), version)
		}
		require.NoError(t, k.Broker(leader).Start())
		require.Equal(t, leader, topic.Leader(0), version)
		require.Len(t, topic.ISR(0), 2, version)
		require.Len(t, topic.Records(), 1, version)
	}
}

func TestLogExplainsWhatReleaseLacks(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	k, p := start(t, "3.9", fakekafka.Config("group.streams.max.size", "5"), fakekafka.Logger(slog.New(slog.NewTextHandler(&log, nil))))
	p.heartbeats()
	k.Close()
	require.Contains(t, log.String(), `"Apache Kafka 3.9 does not have this config and ignores it" config=group.streams.max.size`)
	require.Contains(t, log.String(), "group.coordinator.rebalance.protocols")

	_, err := fakekafka.New(fakekafka.Version("3.9"), fakekafka.Topic("t", 1, fakekafka.With("internal.segment.bytes", "1")))
	require.ErrorContains(t, err, "Apache Kafka 3.9 has no topic config")
}

func TestEveryReleaseRespondsToEveryProbe(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"2.8", "3.2", "3.3", "3.5", "3.7", "3.8", "4.2", "4.3"} {
		k, _ := start(t, version, fakekafka.Config("node.id", "1"))
		got := transcript(t, k.Bootstrap())
		require.Equal(t, version >= "4", strings.Contains(got, "ConsumerGroupHeartbeat: NONE"), version)
		require.Equal(t, version < "4", strings.Contains(got, "produce difference"), version)
	}
}

func TestHandlesFollowRelease(t *testing.T) {
	t.Parallel()
	k, err := fakekafka.New(fakekafka.Version("3.9"), fakekafka.Topic("t", 1))
	require.NoError(t, err)
	defer k.Close()
	require.ErrorContains(t, k.Group("g").SetConfig("consumer.session.timeout.ms", "50000"), "Apache Kafka 3.9 has no group configs")
	m := k.Join("g", fakekafka.Member{Topics: []string{"t"}, Protocol: fakekafka.Consumer})
	require.ErrorContains(t, m.Err(), "UNSUPPORTED_VERSION")
}
