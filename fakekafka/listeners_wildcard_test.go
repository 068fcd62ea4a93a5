package fakekafka_test

import (
	"net"
	"runtime"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// The broker advertises the address that the client connected to, never the wildcard address.
func TestListenOnAllAddresses(t *testing.T) {
	t.Parallel()
	for _, all := range []string{"0.0.0.0:0", ":0"} {
		k := fakekafka.Start(t, fakekafka.Listen(all))
		host, port, err := net.SplitHostPort(k.Bootstrap())
		require.NoError(t, err)
		require.Equal(t, "127.0.0.1", host)
		hosts := []string{"127.0.0.1"}
		if runtime.GOOS == "linux" { // elsewhere the machine has only one such address
			hosts = append(hosts, "127.0.0.2")
		}
		for _, addr := range hosts {
			advertised := dialBroker(t, k, "c", net.JoinHostPort(addr, port)).Do(metadataRequest()).(*kmsg.MetadataResponse).Brokers[0]
			require.Equal(t, addr+":"+port, net.JoinHostPort(advertised.Host, strconv.Itoa(int(advertised.Port))))
		}
	}
	k := fakekafka.Start(t, fakekafka.Listen(":0"), fakekafka.Advertise("kafka.test"))
	_, port, err := net.SplitHostPort(k.Bootstrap())
	require.NoError(t, err)
	advertised := dialBroker(t, k, "c", net.JoinHostPort("127.0.0.1", port)).Do(metadataRequest()).(*kmsg.MetadataResponse).Brokers[0]
	require.Equal(t, "kafka.test", advertised.Host)
}
