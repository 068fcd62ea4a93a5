//go:build long

package main_test

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

const maxDecompressed = "max.decompressed.message.bytes"

// addedIn44 probes the configs and streams requests that Kafka 4.4 added.
func (p *probe) addedIn44() {
	p.create("new", "errors.deadletterqueue.group.enable=true", maxDecompressed+"=50", "remote.copy.lag.ms=5")
	p.produceLarge("new")
	p.set(topic, "new", "compression.type=lz4")
	p.produceLarge("new")
	p.set(broker, "", maxDecompressed+"=50")
	p.produceLarge("plain")
	for _, pair := range []string{maxDecompressed + "=0", maxDecompressed + "=2147483640", "remote.copy.lag.ms=-2",
		"remote.copy.lag.bytes=-2", "errors.deadletterqueue.group.enable=yes"} {
		p.note("  %s", p.set(topic, "new", pair))
	}
	for _, pair := range []string{"log.remote.copy.lag.bytes=7", "errors.deadletterqueue.topic.name.prefix=dead.",
		"group.streams.assignors=sticky", "group.streams.assignor.offload.enable=false"} {
		p.set(broker, "", pair)
	}
	p.describe(topic, "new", "errors.deadletterqueue.group.enable", maxDecompressed, "remote.copy.lag.ms", "remote.copy.lag.bytes")
	p.describe(broker, "1", "errors.deadletterqueue.auto.create.topics.enable", "errors.deadletterqueue.topic.name.prefix",
		maxDecompressed, "log.remote.copy.lag.ms", "log.remote.copy.lag.bytes", "group.streams.assignors",
		"group.streams.rack.aware.assignment.tags", "group.streams.topology.description.plugin.class",
		"group.streams.num.warmup.replicas", "group.streams.assignor.offload.enable", "sasl.oauthbearer.allow.unverified.issuer")
	for _, pair := range []string{"consumer.session.timeout.ms=1000000", "share.partition.max.record.locks=100000",
		"streams.num.standby.replicas=3", "streams.num.warmup.replicas=21", "streams.task.offset.interval.ms=14999",
		"streams.assignor.name=other", "streams.rack.aware.assignment.tags=a, a", "streams.rack.aware.assignment.tags=a,"} {
		p.note("  %s", p.set(group, "new", pair))
	}
	for _, pair := range []string{"streams.num.warmup.replicas=20", "streams.task.offset.interval.ms=15000",
		"streams.acceptable.recovery.lag=7", "streams.assignor.name=sticky", "streams.rack.aware.assignment.tags=a,b",
		"consumer.assignor.offload.enable=false", "errors.deadletterqueue.topic.name=dead.letters"} {
		p.set(group, "new", pair)
	}
	p.describe(group, "new")
	p.streamsVersion1("new")
	p.streamsVersion1("unconfigured")
}

// streamsVersion1 joins a streams group with task offsets, as Kafka Streams 4.4 does, and describes it.
func (p *probe) streamsVersion1(id string) {
	none := []kmsg.TaskIDs{}
	join := &kmsg.StreamsGroupHeartbeatRequest{
		Group: id, MemberID: "m", RebalanceTimeoutMillis: 30000, ProcessID: new("p"), ActiveTasks: none, StandbyTasks: none, WarmupTasks: none,
		Topology:    &records.Topology{Subtopologies: []records.Subtopology{{SubtopologyID: "0", SourceTopics: []string{"plain"}}}},
		TaskOffsets: []kmsg.TaskOffset{{SubtopologyID: "0", Offset: 5}},
	}
	joined := p.do(join).(*kmsg.StreamsGroupHeartbeatResponse)
	p.note("join streams group %s: %s, recovery lag %d, offset interval %d, description required %t", id,
		wire.Code(joined.ErrorCode), joined.AcceptableRecoveryLag, joined.TaskOffsetIntervalMillis, joined.TopologyDescriptionRequired)
	for _, include := range []bool{false, true} {
		req := &kmsg.StreamsGroupDescribeRequest{Groups: []string{id, "missing"}, IncludeTopologyDescription: include}
		for _, g := range p.do(req).(*kmsg.StreamsGroupDescribeResponse).Groups {
			p.note("  %s: %s, description status %d, assignor %q", g.Group, wire.Code(g.ErrorCode), g.TopologyDescriptionStatus, *cmp.Or(g.AssignorName, new("")))
		}
	}
	update := p.do(&kmsg.StreamsGroupTopologyDescriptionUpdateRequest{Group: id, MemberID: "m"}).(*kmsg.StreamsGroupTopologyDescriptionUpdateResponse)
	p.note("  update description: %s, %s", wire.Code(update.ErrorCode), *update.ErrorMessage)
}

// produceLarge sends a record of 51 bytes without compression, and records of 50 and 51 bytes with gzip.
func (p *probe) produceLarge(name string) {
	record := func(size int32) []byte {
		return (&kmsg.Record{Length: size, Value: make([]byte, size-6)}).AppendTo(nil)
	}
	codes := []wire.Code{p.send(name, batch(time.Now(), 0, record(51)))}
	for _, size := range []int32{50, 51} {
		var compressed bytes.Buffer
		w := gzip.NewWriter(&compressed)
		_, err := w.Write(record(size))
		require.NoError(p.t, err)
		require.NoError(p.t, w.Close())
		codes = append(codes, p.send(name, batch(time.Now(), 1, compressed.Bytes())))
	}
	p.note("produce %s, large records: %s", name, codes)
}

func TestDefaultReleaseLacksConfigsOf44(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Config("node.id", "1"), fakekafka.Topic("t", 1), fakekafka.Config(maxDecompressed, "50"))
	p := newProbe(t, k.Bootstrap())
	require.Contains(t, p.set(topic, "t", "errors.deadletterqueue.group.enable=true"), "Unknown topic config")
	require.Contains(t, p.set(group, "g", "errors.deadletterqueue.topic.name=dlq.t"), "Unknown group config")
	p.take()
	p.describe(topic, "t")
	p.describe(group, "g")
	p.describe(broker, "1")
	require.NotRegexp(t, `deadletter|copy\.lag|offload|bytes=2147483639`, p.take())
	p.produceLarge("t")
	require.Contains(t, p.take(), "[NONE NONE NONE]")

	_, err := fakekafka.New(fakekafka.Topic("t", 1, fakekafka.With(maxDecompressed, "50")))
	require.ErrorContains(t, err, "Apache Kafka 4.3 has no topic config with this name; a later release has it")
}

func TestDataOf44SurvivesOlderReleases(t *testing.T) {
	t.Parallel()
	dir := fakekafka.DataDir(t.TempDir())
	k, _ := start(t, "4.3", dir, fakekafka.Topic("t", 1))
	require.NoError(t, k.Topic("t").Produce(fakekafka.V("first")))
	k.Close()

	k, p := start(t, "4.4", dir)
	p.set(topic, "t", maxDecompressed+"=50")
	p.set(topic, "t", "errors.deadletterqueue.group.enable=true")
	p.set(broker, "", "log.remote.copy.lag.ms=9")
	p.set(group, "g", "errors.deadletterqueue.topic.name=dlq.t")
	require.NotContains(t, p.take(), "INVALID")
	require.Zero(t, p.do(&kmsg.UpdateFeaturesRequest{TimeoutMillis: 30000, FeatureUpdates: []kmsg.UpdateFeaturesRequestFeatureUpdate{
		{Feature: "share.version", MaxVersionLevel: 2, UpgradeType: 1},
	}}).(*kmsg.UpdateFeaturesResponse).ErrorCode)
	k.Close()

	for _, version := range []string{"4.3", "4.1", "4.4"} {
		k, p := start(t, version, dir)
		require.Equal(t, "first", string(k.Topic("t").Records()[0].Value), version)
		p.set(topic, "t", "retention.bytes=1000000")
		p.set(broker, "", "log.retention.bytes=1000000")
		p.set(group, "g", "share.isolation.level=read_committed")
		require.NotContains(t, p.take(), "INVALID", "stored configs must not block other changes in %s", version)
		p.describe(topic, "t")
		p.describe(group, "g")
		p.produceLarge("t")
		p.features()
		got := p.take()
		for _, text := range []string{"group.enable=true", "remote.copy.lag.ms=9", "topic.name=dlq.t", "INVALID_RECORD", "finalized share.version 2-2"} {
			require.Equal(t, version == "4.4", strings.Contains(got, text), "%s in %s", text, version)
		}
		require.Equal(t, version != "4.4", strings.Contains(got, "finalized share.version 1-1"), version)
		k.Close()
	}
}
