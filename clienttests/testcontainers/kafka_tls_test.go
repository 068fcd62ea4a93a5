package testcontainers_test

import (
	"crypto/tls"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/testcontainers/testcontainers-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/testcontainers/kafka"
)

func TestKafkaWithTLS(t *testing.T) {
	declared := env("KAFKA_LISTENERS", "PLAINTEXT://0.0.0.0:9093, SSL://:9095",
		"KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:PLAINTEXT, SSL:SSL")
	for _, variables := range []option{env(), declared} {
		c, plaintext := runKafka(t, kafkaImage, kafka.WithTLS(), variables)
		brokers, err := c.BrokersTLS(t.Context())
		require.NoError(t, err)
		mapped, err := c.PortEndpoint(t.Context(), "9095/tcp", "")
		require.NoError(t, err)
		require.Equal(t, []string{mapped}, brokers)
		config, err := c.TLSConfig()
		require.NoError(t, err)
		require.Empty(t, config.Certificates)

		require.NoError(t, c.Stop(t.Context(), nil))
		require.NoError(t, c.Start(t.Context()))
		client := newClient(t, brokers[0], kgo.DialTLSConfig(config))
		require.NoError(t, createTopic(t, client, "orders"))
		require.NoError(t, produce(t, client, "12.50"))
		consumeOne(t, plaintext)
		_, err = tls.Dial("tcp", brokers[0], nil)
		require.ErrorContains(t, err, "certificate")
	}
}

func TestKafkaWithoutTLS(t *testing.T) {
	c, _ := runKafka(t, kafkaImage)
	_, err := c.BrokersTLS(t.Context())
	require.ErrorContains(t, err, "TLS is not enabled")
	_, err = c.TLSConfig()
	require.ErrorContains(t, err, "TLS is not enabled")
	_, err = c.MappedPort(t.Context(), "9095")
	require.Error(t, err)
}

// Testcontainers' module rejects these too.
func TestKafkaWithTLSRejectsAnotherSSLListener(t *testing.T) {
	for want, variable := range map[string]option{
		"requires it to listen on port 9095": env("KAFKA_LISTENERS", "PLAINTEXT://0.0.0.0:9093,SSL://0.0.0.0:9096"),
		`requires "SSL:SSL"`:                 env("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:PLAINTEXT"),
	} {
		c, err := kafka.Run(t.Context(), kafkaImage, kafka.WithTLS(), variable)
		testcontainers.CleanupContainer(t, c)
		require.ErrorContains(t, err, want)
	}
}
