//go:build long || e2e

package cli

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

// On Linux, a socket accepts connections to 127.0.0.2 only if it binds every interface.
func TestAdvertisedLocalhostIsOpenOnlyInTheImage(t *testing.T) {
	t.Parallel()
	for inImage, isOpen := range map[string]bool{"": false, "1": true} {
		env := []string{"KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:0", dockerimage.OwnImageVariable + "=" + inImage}
		p := launch(t, command(t, env, "-env", "-http", "off", "-log-level", "info"))
		_, port, err := net.SplitHostPort(p.addr)
		require.NoError(t, err)
		conn, err := net.Dial("tcp", "127.0.0.2:"+port)
		require.Equal(t, isOpen, err == nil, "%v", err)
		if isOpen {
			conn.Close()
		} else {
			p.await("in a container with published ports, give the listeners the host 0.0.0.0")
		}
		require.NotEmpty(t, p.metadata().Brokers)
	}
}
