package testcontainers_test

import (
	"net"
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Some clients try only one address of localhost, and librdkafka reports an error for a closed one.
func TestEveryPortListensOnBothAddressesOfLocalhost(t *testing.T) {
	hosts := []string{"127.0.0.1"}
	if probe, err := net.Listen("tcp", "[::1]:0"); err == nil { // the machine may lack IPv6
		require.NoError(t, probe.Close())
		hosts = append(hosts, "::1")
	}
	eachModule(t, func(t *testing.T, c broker, _, kafkaPort string) {
		published := get(t, c.Inspect).NetworkSettings.Ports
		require.NotEmpty(t, published)
		eachAddress := func(check func(port, address string)) {
			for port, bindings := range published {
				for _, host := range hosts {
					check(port.String(), net.JoinHostPort(host, bindings[0].HostPort))
				}
			}
		}
		isServed := func(port, address string) {
			if port == kafkaPort {
				assert.NoError(t, newClient(t, address).Ping(limited(t)), address)
				return
			}
			path := map[string]string{"8081/tcp": "/subjects", "9644/tcp": "/v1/status/ready"}[port]
			assert.Equal(t, http.StatusOK, status(t, "http://"+address+path, ""), address)
		}
		isClosed := func(_, address string) {
			if conn, err := net.Dial("tcp", address); !assert.Error(t, err, address) {
				conn.Close()
			}
		}

		eachAddress(isServed)
		require.NoError(t, c.Stop(t.Context(), nil))
		eachAddress(isClosed)
		require.NoError(t, c.Start(t.Context()))
		eachAddress(isServed)
		require.NoError(t, c.Terminate(t.Context()))
		eachAddress(isClosed)
	})
}
