package clientprofile

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLibraryOfSoftwareName(t *testing.T) {
	for name, want := range map[string]Library{
		"kgo": Other, "Apache-Kafka-Java": Java, "librdkafka": Librdkafka,
		"confluent-kafka-python": Librdkafka, "sarama": Other, "kafka-python": Other, "aiokafka": Other,
		"": Other, "billing": Other,
	} {
		require.Equal(t, want, Of(name), name)
	}
}

func TestBindingThatNamesLibrdkafkaInItsVersion(t *testing.T) {
	require.Equal(t, Librdkafka, Of(Name("node-rdkafka", "3.2.0-librdkafka-2.6.0")))
	require.Equal(t, "node-rdkafka", Name("node-rdkafka", "3.2.0"))
	require.Equal(t, javaSoftware, Name(javaSoftware, "like-librdkafka"))
}

func TestJoinsLikeKafkaGo(t *testing.T) {
	require.True(t, JoinsLikeKafkaGo("", 1))
	require.True(t, JoinsLikeKafkaGo("", 2))
	require.False(t, JoinsLikeKafkaGo("", 5))
	require.False(t, JoinsLikeKafkaGo("kgo", 2))
}
