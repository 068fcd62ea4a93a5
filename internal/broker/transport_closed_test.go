package broker_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
)

// Callers ask IsOpen and then Abandoned, and the broker can close the socket between those calls.
func TestConnectionStaysAbandonedAfterTheBrokerHasNoticed(t *testing.T) {
	t.Parallel()
	for name, byClient := range map[string]bool{"closed by the client": true, "closed by the broker": false} {
		t.Run(name, func(t *testing.T) {
			c := brokertest.Start(t, broker.Options{})
			client := brokertest.Dial(t, c)
			client.Do(brokertest.MetadataRequest())
			conn := c.Servers.Connections()[0]
			require.False(t, conn.Abandoned())

			if byClient {
				require.NoError(t, client.Close())
				<-conn.Done()
			}
			conn.Close("the test closed it") // returns when the socket is closed
			require.Equal(t, byClient, conn.Abandoned())
		})
	}
}
