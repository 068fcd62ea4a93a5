package ports

import (
	"net"
	"net/netip"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/run/sockets"
)

func TestListenAndResetServesNothing(t *testing.T) {
	t.Parallel()
	socket, err := listenAndReset(netip.MustParseAddrPort("127.0.0.1:0"))
	require.NoError(t, err)
	defer socket.Close()
	_, err = net.Listen("tcp", socket.Addr().String())
	require.True(t, sockets.InUse(err), err)

	nc, err := net.Dial("tcp", socket.Addr().String())
	if err == nil { // otherwise the reset came first
		defer nc.Close()
		require.NoError(t, nc.SetDeadline(time.Now().Add(time.Minute)))
		_, err = nc.Read(make([]byte, 1))
	}
	require.Error(t, err)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded)
}
