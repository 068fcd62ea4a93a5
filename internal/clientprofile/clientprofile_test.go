package clientprofile

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestLibraryOfSoftwareName(t *testing.T) {
	for name, want := range map[string]Library{
		"kgo": FranzGo, "Apache-Kafka-Java": Java, "librdkafka": Librdkafka,
		"confluent-kafka-python": Librdkafka, "sarama": Other, "kafka-python": Other, "aiokafka": Other,
		"": Other, "billing": Other,
	} {
		require.Equal(t, want, Of(name), name)
		require.Equal(t, name == "billing", Unrecognized(name), name)
	}
	require.True(t, IsFranzGoMemberID("AAAAAAAAAAAAAAAAAAAAAA=="))
	require.False(t, IsFranzGoMemberID("AAAAAAAAAAAAAAAAAAAAAA"))
}

func TestBindingThatNamesLibrdkafkaInItsVersion(t *testing.T) {
	require.Equal(t, Librdkafka, Of(Name("node-rdkafka", "3.2.0-librdkafka-2.6.0")))
	require.Equal(t, "node-rdkafka", Name("node-rdkafka", "3.2.0"))
	require.Equal(t, "kgo", Name("kgo", "like-librdkafka"))
}

func TestCanRemainInGroup(t *testing.T) {
	for version, want := range map[string]bool{"3.9.1": false, "4.0.0": false, "4.1.0": true, "5.0.0": true, "unknown": true} {
		require.Equal(t, want, CanRemainInGroup(JavaSoftware, version), version)
		require.False(t, CanRemainInGroup(FranzGoSoftware, version))
	}
}

func TestFranzGoHoldFollowsItsInterval(t *testing.T) {
	const session = 45 * time.Second
	var p Pace
	now := time.Unix(1, 0)
	p.Heartbeat(now)
	require.Equal(t, unmeasuredHold, FranzGo.ClassicHold(session, &p))
	p.Synced(now)
	for _, step := range []struct {
		name      string
		gap, want time.Duration
	}{
		{"early first heartbeat", 500 * time.Millisecond, 500 * time.Millisecond},
		{"regular heartbeat", 3 * time.Second, 3 * time.Second},
		{"one pause", 20 * time.Second, 3 * time.Second},
		{"interval above the request timeout", 20 * time.Second, 8 * time.Second},
	} {
		now = now.Add(step.gap)
		p.Heartbeat(now)
		require.Equal(t, step.want, FranzGo.ClassicHold(session, &p), step.name)
		require.Zero(t, Other.ClassicHold(session, &p))
		now = now.Add(step.want)
		p.Responded(now)
	}
}

func TestConsumerHold(t *testing.T) {
	for l, ms := range map[Library]time.Duration{FranzGo: 100, Java: 50, Librdkafka: 0, Other: 0} {
		require.Equal(t, ms*time.Millisecond, l.ConsumerHold(100*time.Millisecond))
	}
}
