//go:build long

package main_test

import (
	"flag"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

var kafka = flag.String("kafka", "", "record the transcript that -run selects from the new broker at this `address`")

// TestReleases compares fakekafka.Version with transcripts of the releases' own brokers.
//
// The first line of a transcript is the release, followed by the broker's static configs. The
// script ../releases/record writes the other lines.
func TestReleases(t *testing.T) {
	files, err := filepath.Glob("../releases/testdata/*.txt")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			data, err := os.ReadFile(file)
			require.NoError(t, err)
			header, want, _ := strings.Cut(string(data), "\n")
			if *kafka != "" {
				require.NoError(t, os.WriteFile(file, []byte(header+"\n"+transcript(t, *kafka)), 0o644))
				return
			}
			words := strings.Fields(header)
			options := []fakekafka.Option{fakekafka.Version(words[0]), fakekafka.Config("node.id", "1")}
			for _, pair := range words[1:] {
				name, value, _ := strings.Cut(pair, "=")
				options = append(options, fakekafka.Config(name, value))
			}
			require.Equal(t, want, transcript(t, fakekafka.Start(t, options...).Bootstrap()))
		})
	}
}

// probe sends requests at the newest version that the broker advertises, and notes the outcomes.
type probe struct {
	t      *testing.T
	addr   string
	newest map[int16]int16
	out    strings.Builder
}

func newProbe(t *testing.T, addr string) *probe {
	p := &probe{t: t, addr: addr, newest: map[int16]int16{}}
	for _, api := range p.do(&kmsg.ApiVersionsRequest{}).(*kmsg.ApiVersionsResponse).ApiKeys {
		p.newest[api.ApiKey] = api.MaxVersion
	}
	return p
}

func transcript(t *testing.T, addr string) string {
	p := newProbe(t, addr)
	p.features()
	p.topicConfigs()
	p.brokerConfigs()
	p.groupConfigs()
	p.heartbeats()
	for _, name := range []string{"group.version", "share.version", "streams.version", "eligible.leader.replicas.version"} {
		p.upgrade(name)
	}
	p.heartbeats()
	p.describe(broker, "", "min.insync.replicas")
	if p.newest[kmsg.ApiVersions.Int16()] >= 5 {
		p.addedIn44()
	}
	return p.out.String()
}

func (p *probe) note(format string, args ...any) { fmt.Fprintf(&p.out, format+"\n", args...) }

func (p *probe) do(req kmsg.Request) kmsg.Response {
	req.SetVersion(min(p.newest[req.Key()], req.MaxVersion()))
	c := rawclient.Dial(p.t, p.addr, "probe")
	defer c.Close()
	c.Timeout = time.Minute
	return c.Do(req)
}

// settle waits until Apache Kafka has applied a change. fakekafka does so before it responds.
func (p *probe) settle() {
	if *kafka != "" {
		time.Sleep(time.Second)
	}
}

func (p *probe) features() {
	resp := p.do(&kmsg.ApiVersionsRequest{ClientSoftwareName: "probe", ClientSoftwareVersion: "1", NodeID: -1}).(*kmsg.ApiVersionsResponse)
	var lines []string
	for _, f := range resp.SupportedFeatures {
		lines = append(lines, fmt.Sprintf("supported %s %d-%d", f.Name, f.MinVersion, f.MaxVersion))
	}
	for _, f := range resp.FinalizedFeatures {
		lines = append(lines, fmt.Sprintf("finalized %s %d-%d", f.Name, f.MinVersionLevel, f.MaxVersionLevel))
	}
	require.Zero(p.t, resp.ErrorCode)
	slices.Sort(lines)
	p.note("%s", strings.Join(lines, "\n"))
}

func (p *probe) upgrade(name string) {
	resp := p.do(&kmsg.UpdateFeaturesRequest{TimeoutMillis: 30000, FeatureUpdates: []kmsg.UpdateFeaturesRequestFeatureUpdate{
		{Feature: name, MaxVersionLevel: 1, UpgradeType: 1},
	}}).(*kmsg.UpdateFeaturesResponse)
	var results []wire.Code
	for _, r := range resp.Results {
		results = append(results, wire.Code(r.ErrorCode))
	}
	p.note("upgrade %s: %s %s", name, wire.Code(resp.ErrorCode), results)
	p.settle()
}

const (
	topic         kmsg.ConfigResourceType = 2
	broker        kmsg.ConfigResourceType = 4
	clientMetrics kmsg.ConfigResourceType = 16
	group         kmsg.ConfigResourceType = 32
)

func (p *probe) topicConfigs() {
	const (
		difference = "message.timestamp.difference.max.ms"
		before     = "message.timestamp.before.max.ms"
		after      = "message.timestamp.after.max.ms"
	)
	p.create("plain")
	p.describe(topic, "plain")
	p.produce("plain")
	if p.create("difference", difference+"=60000") {
		p.describe(topic, "difference", difference, before, after)
		p.produce("difference")
		p.set(topic, "difference", before+"=86400000")
		p.produce("difference")
	}
	for i, pair := range []string{
		"segment.bytes=1000", "segment.bytes=13", "message.format.version=2.8", "message.format.version=2.8.1",
		"message.format.version=0.10.2-IV0", "message.format.version=new", "message.downconversion.enable=false",
		"compression.gzip.level=5", "remote.log.copy.disable=false", "cleanup.policy=", "segment.index.bytes=3",
	} {
		p.create(fmt.Sprint("t", i), pair)
	}
	p.set(broker, "", "log."+difference+"=60000")
	p.describe(broker, "1", "log."+difference, "log."+before, "log."+after)
	p.describe(topic, "plain", difference, before, after)
	p.produce("plain")
}

func (p *probe) brokerConfigs() {
	p.describe(broker, "", "min.insync.replicas")
	p.describe(broker, "1", "min.insync.replicas", "group.coordinator.rebalance.protocols", "group.consumer.migration.policy",
		"zookeeper.connect", "log.dir", "group.consumer.assignment.interval.ms", "log.message.format.version")
	p.set(broker, "1", "min.insync.replicas=1")
	p.set(broker, "", "zookeeper.connect=localhost:2181")
	p.set(broker, "", "group.share.max.size=10")
	p.set(broker, "", "compression.gzip.level=77")
}

func (p *probe) groupConfigs() {
	for _, pair := range []string{"consumer.session.timeout.ms=50000", "consumer.assignment.interval.ms=0", "share.auto.offset.reset=earliest",
		"share.isolation.level=read_committed", "share.delivery.count.limit=3", "streams.num.standby.replicas=1"} {
		p.set(group, "configured", pair)
	}
	p.describe(group, "configured")
	p.set(clientMetrics, "all", "interval.ms=60000")
}

func (p *probe) create(name string, pairs ...string) bool {
	t := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: 1, ReplicationFactor: 1}
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: name, Value: &value})
	}
	resp := p.do(&kmsg.CreateTopicsRequest{TimeoutMillis: 30000, Topics: []kmsg.CreateTopicsRequestTopic{t}}).(*kmsg.CreateTopicsResponse).Topics[0]
	p.note("create %s %s: %s, %d configs", name, pairs, wire.Code(resp.ErrorCode), len(resp.Configs))
	if resp.ErrorCode == 0 {
		p.settle()
	}
	return resp.ErrorCode == 0
}

// set alters one config, and returns the error message.
func (p *probe) set(kind kmsg.ConfigResourceType, resource, pair string) (message string) {
	name, value, _ := strings.Cut(pair, "=")
	resp := p.do(&kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{
		{ResourceType: kind, ResourceName: resource, Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: name, Value: &value}}},
	}}).(*kmsg.IncrementalAlterConfigsResponse).Resources[0]
	p.note("set %s %q %s: %s", kind, resource, pair, wire.Code(resp.ErrorCode))
	if resp.ErrorCode == 0 {
		p.settle()
	} else if resp.ErrorMessage != nil {
		message = *resp.ErrorMessage
	}
	return message
}

func (p *probe) describe(kind kmsg.ConfigResourceType, resource string, names ...string) {
	resp := p.do(&kmsg.DescribeConfigsRequest{Resources: []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kind, ResourceName: resource, ConfigNames: names},
	}}).(*kmsg.DescribeConfigsResponse).Resources[0]
	p.note("describe %s %q: %s", kind, resource, wire.Code(resp.ErrorCode))
	slices.SortFunc(resp.Configs, func(a, b kmsg.DescribeConfigsResponseResourceConfig) int { return strings.Compare(a.Name, b.Name) })
	for _, c := range resp.Configs {
		value := "<null>"
		if c.Value != nil {
			value = *c.Value
		}
		p.note("  %s=%s %s %s", c.Name, value, c.ConfigType, c.Source)
	}
}

// produce sends one record that is two hours old, and one that is two hours in the future.
func (p *probe) produce(name string) {
	var codes []wire.Code
	for _, offset := range []time.Duration{-2 * time.Hour, 2 * time.Hour} {
		record := kmsg.Record{Length: 6}
		codes = append(codes, p.send(name, batch(time.Now().Add(offset), 0, record.AppendTo(nil))))
	}
	p.note("produce %s, past and future: %s", name, codes)
}

func (p *probe) send(name string, batch []byte) wire.Code {
	req := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 30000, Topics: []kmsg.ProduceRequestTopic{
		{Topic: name, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}},
	}}
	resp := rawclient.Dial(p.t, p.addr, "probe").Do(req).(*kmsg.ProduceResponse)
	return wire.Code(resp.Topics[0].Partitions[0].ErrorCode)
}

// batch returns a batch of one record, which is already compressed with the codec.
func batch(at time.Time, codec int16, record []byte) []byte {
	b := kmsg.RecordBatch{Length: int32(49 + len(record)), Magic: 2, Attributes: codec, FirstTimestamp: at.UnixMilli(), MaxTimestamp: at.UnixMilli(),
		ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1, NumRecords: 1, Records: record}
	b.CRC = int32(crc32.Checksum(b.AppendTo(nil)[21:], crc32.MakeTable(crc32.Castagnoli)))
	return b.AppendTo(nil)
}

// heartbeats joins a group with each protocol that is newer than the classic one.
func (p *probe) heartbeats() {
	id := fmt.Sprint("g", p.out.Len())
	const member = "AAAAAAAAAAAAAAAAAAAAAQ"
	consumer := &kmsg.ConsumerGroupHeartbeatRequest{Group: id + "c", RebalanceTimeoutMillis: 30000,
		SubscribedTopicNames: []string{"plain"}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{}}
	if p.newest[consumer.Key()] > 0 {
		consumer.MemberID = member
	}
	p.join(consumer, consumer.Group)
	p.join(&kmsg.ShareGroupHeartbeatRequest{GroupID: id + "s", MemberID: member, SubscribedTopicNames: []string{"plain"}}, id+"s")
	p.join(&kmsg.StreamsGroupDescribeRequest{Groups: []string{id}}, id)
}

func (p *probe) join(req kmsg.Request, id string) {
	if _, ok := p.newest[req.Key()]; !ok {
		p.note("%s: not advertised", kmsg.NameForKey(req.Key()))
		return
	}
	var code wire.Code
	require.Eventually(p.t, func() bool {
		p.do(&kmsg.FindCoordinatorRequest{CoordinatorKeys: []string{id}}) // creates the offsets topic
		switch resp := p.do(req).(type) {
		case *kmsg.ConsumerGroupHeartbeatResponse:
			code = wire.Code(resp.ErrorCode)
		case *kmsg.ShareGroupHeartbeatResponse:
			code = wire.Code(resp.ErrorCode)
		case *kmsg.StreamsGroupDescribeResponse:
			code = wire.Code(resp.Groups[0].ErrorCode)
		}
		return code != wire.NotCoordinator && code != wire.CoordinatorNotAvailable && code != wire.CoordinatorLoadInProgress
	}, time.Minute, 10*time.Millisecond)
	p.note("%s: %s", kmsg.NameForKey(req.Key()), code)
}
