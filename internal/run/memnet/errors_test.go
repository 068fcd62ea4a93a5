package memnet_test

import (
	"os"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/run/memnet"
)

// franz-go retries a failed write only if the error is an *os.SyscallError.
func TestWriteToAClosedPeerFailsAsOnASocket(t *testing.T) {
	network := memnet.New()
	l, err := network.Listen("127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	closed := make(chan error, 1)
	go func() {
		server, err := l.Accept()
		if err == nil {
			err = server.Close()
		}
		closed <- err
	}()
	client, err := network.DialContext(t.Context(), l.Addr().String())
	require.NoError(t, err)
	defer client.Close()
	require.NoError(t, <-closed)

	_, err = client.Write([]byte("a"))
	require.ErrorIs(t, err, syscall.EPIPE)
	require.ErrorAs(t, err, new(*os.SyscallError))
}
