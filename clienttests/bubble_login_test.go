package clienttests

import (
	"testing"

	"github.com/IBM/sarama"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestBubbleSurvivesAFailedLoginOfSarama(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		config := sarama.NewConfig()
		addrs := saramatest.Configure(k, "worker", config)
		client, err := sarama.NewClient(addrs, config)
		require.NoError(t, err)
		require.NoError(t, client.Close())

		k.User("alice").Revoke()
		_, err = sarama.NewClient(addrs, config)
		require.ErrorIs(t, err, sarama.ErrSASLAuthenticationFailed)
	}, fakekafka.User("alice", "secret"))
}
