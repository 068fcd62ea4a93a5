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

func TestClassicHold(t *testing.T) {
	for l, s := range map[Library]time.Duration{FranzGo: 0, Java: 15, Librdkafka: 15, Other: 0} {
		require.Equal(t, s*time.Second, l.ClassicHold(45*time.Second))
	}
}

func TestConsumerHold(t *testing.T) {
	for l, ms := range map[Library]time.Duration{FranzGo: 100, Java: 50, Librdkafka: 0, Other: 0} {
		require.Equal(t, ms*time.Millisecond, l.ConsumerHold(100*time.Millisecond))
	}
}
