package clientprofile

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func TestTraitsOfSoftware(t *testing.T) {
	const (
		other = RandomMemberID | IncrementalCallbacks
		java  = other | SkipsAssignments | CommitsRecordEpoch | CommitsDuringPoll | alwaysFetchesAgain
		rd    = other | NeedsKafkaInterval | LosesAssignmentOnTimeout | CommitsRecordEpoch | alwaysFetchesAgain |
			RepeatsRejectedCommits | FetchesLostPartitions | AbandonsOffsetFetch | OverlapsCommits
	)
	for _, c := range []struct {
		name, version string
		want          Traits
	}{
		{"", "", DisconnectsToRejoin},
		{"kgo", "1", other | RedialsKilledCoordinator | RejoinsAfterFence | ChecksSkippedAssignment | CommitsRecordEpoch},
		{"kafka-python", "1", other | CommitsRecordEpoch},
		{"aiokafka", "1", other},
		{"billing", "1", other},
		{"sarama", "1", other | SharesBrokerLock | RejoinsAfterFence | asksForSessionByDefault},
		{"Apache-Kafka-Java", "1", java},
		{"apache-kafka-java", "like-librdkafka", java},
		{"librdkafka", "1", rd},
		{"confluent-kafka-python", "1", rd},
		{"node-rdkafka", "3.2.0-librdkafka-2.6.0", rd},
		{"node-rdkafka", "3.2.0", other},
	} {
		var p Profile
		p.Identify(c.name, c.version)
		assert.Equal(t, c.want, p.Traits(&kmsg.HeartbeatRequest{Version: 2}), "%+v", c)
		assert.True(t, Of(p.Software).Has(c.want), "%+v", c)
		assert.Equal(t, c.name, p.SoftwareName)
	}
}

func TestTraitsOfJoinDependOnItsVersion(t *testing.T) {
	var anonymous, named Profile
	named.Identify("kgo", "1")
	for v := range int16(10) {
		join := &kmsg.JoinGroupRequest{Version: v}
		for _, trait := range []Traits{CommitsMovedPartitions, IgnoresNewTopics, EndsFetchesToRejoin, OmitsOwnedPartitions} {
			assert.Equal(t, v == 1 || v == 2, anonymous.Traits(join).Has(trait), "v%d", v)
			assert.False(t, named.Traits(join).Has(trait), "v%d", v)
		}
		assert.Equal(t, v >= 4, named.Traits(join).Has(RetriesMemberIDRequired), "v%d", v)
		assert.False(t, anonymous.Traits(join).Has(RetriesMemberIDRequired), "v%d", v)
		assert.True(t, anonymous.Traits(join).Has(DisconnectsToRejoin), "v%d", v)
	}
}

func TestOnlyKafkaGoSendsAConnFetch(t *testing.T) {
	for name, c := range map[string]struct {
		software    string
		apiVersions int16 // -1 for none
		fetch       int16
		want        bool
	}{
		"kafka-go":       {"", 0, 10, true},
		"old sarama":     {"", -1, 10, false},
		"an older fetch": {"", 0, 4, false},
		"a newer fetch":  {"", 0, 11, false},
		"a named client": {"kgo", 0, 10, false},
	} {
		var p Profile
		p.Identify(c.software, "")
		if c.apiVersions >= 0 {
			p.ObserveHeader(wire.ApiVersions, c.apiVersions, "c")
		}
		p.ObserveFetch(&kmsg.FetchRequest{Version: c.fetch, Topics: []kmsg.FetchRequestTopic{{Partitions: make([]kmsg.FetchRequestTopicPartition, 1)}}})
		assert.Equal(t, c.want, p.IsConnFetch(c.fetch), name)
	}
}
