package sockets

import (
	"net"
	"net/netip"
	"os"
	"strconv"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func listen(t *testing.T, addr string) (*net.TCPListener, uint16) {
	t.Helper()
	l, err := Listen(addr)
	require.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	return l.(*net.TCPListener), l.Addr().(*net.TCPAddr).AddrPort().Port()
}

func hostPort(host string, port uint16) string {
	return net.JoinHostPort(host, strconv.Itoa(int(port)))
}

// bindBeside imitates macOS and Windows, where a bind conflicts only with the same address. The
// rule is from XNU's in_pcbbind, and from Microsoft's "Using SO_REUSEADDR and SO_EXCLUSIVEADDRUSE".
func bindBeside(other string, conflict error) bindFunc {
	return func(addr netip.AddrPort) error {
		if addr.String() == other {
			return conflict
		}
		return nil
	}
}

func TestWildcardTaken(t *testing.T) {
	for _, c := range []struct {
		ours, other string
		want        bool
	}{
		{"127.0.0.1:92", "0.0.0.0:92", true},
		{"192.0.2.1:92", "0.0.0.0:92", true},
		{"[::1]:92", "[::]:92", true},
		{":92", "0.0.0.0:92", true},
		{"0.0.0.0:92", "0.0.0.0:92", true},
		{"[::]:92", "0.0.0.0:92", true},
		{"127.0.0.1:92", "0.0.0.0:93", false},
		{"127.0.0.1:92", "192.0.2.1:92", false},
		{"[::1]:92", "0.0.0.0:92", false},
		{"127.0.0.1:0", "0.0.0.0:0", false},
	} {
		for _, conflict := range []error{syscall.EADDRINUSE, wsaEADDRINUSE} {
			require.Equal(t, c.want, wildcardTaken(c.ours, bindBeside(c.other, conflict)), c)
		}
	}
	require.False(t, wildcardTaken("127.0.0.1:92", bindBeside("[::]:92", syscall.EADDRINUSE)), "on macOS, that socket is only for IPv6")
	require.True(t, wildcardTaken("127.0.0.1:92", bindBeside("[::]:92", wsaEADDRINUSE)), "on Windows, it may be for both")
	for _, denied := range []error{syscall.EACCES, wsaEACCES, syscall.EAFNOSUPPORT} {
		require.False(t, wildcardTaken("127.0.0.1:92", bindBeside("0.0.0.0:92", denied)), denied)
	}
	require.False(t, wildcardTaken("127.0.0.1:92", func(netip.AddrPort) error { return wsaEADDRINUSE }),
		"every listener conflicts with the wildcard address")
}

func TestListenChecksTheResolvedAddress(t *testing.T) {
	// The port stays taken, so the other tests cannot get it. The check comes before the real bind.
	_, port := listen(t, "127.0.0.1:0")
	bind := bindBeside(hostPort("0.0.0.0", port), wsaEADDRINUSE)
	for _, host := range []string{"127.0.0.1", "localhost", ""} {
		_, err := listenChecked(net.ListenConfig{}, hostPort(host, port), bind)
		require.ErrorContains(t, err, "address already in use by a listener on all addresses")
		require.ErrorIs(t, err, syscall.EADDRINUSE)
	}

	controlled := false
	lc := net.ListenConfig{Control: func(string, string, syscall.RawConn) error { controlled = true; return nil }}
	l, err := listenChecked(lc, "127.0.0.1:0", bind)
	require.NoError(t, err)
	require.NoError(t, l.Close())
	require.True(t, controlled)
}

func TestListenReportsATakenPort(t *testing.T) {
	for _, other := range []string{"127.0.0.1:0", "0.0.0.0:0"} {
		_, port := listen(t, other)
		_, err := Listen(hostPort("127.0.0.1", port))
		require.ErrorContains(t, err, "address already in use", other)
		require.True(t, InUse(err), err)
	}
}

func TestListenBesideAnotherAddress(t *testing.T) {
	// Another program may have the same port on 127.0.0.1, so one conflict proves nothing.
	const attempts = 10
	for attempt := 1; ; attempt++ {
		other, err := net.Listen("tcp", "127.0.0.2:0")
		if err != nil {
			t.Skip("this system has one loopback address:", err)
		}
		t.Cleanup(func() { other.Close() })
		l, err := Listen(hostPort("127.0.0.1", other.Addr().(*net.TCPAddr).AddrPort().Port()))
		if !InUse(err) || attempt == attempts {
			require.NoError(t, err)
			require.NoError(t, l.Close())
			return
		}
	}
}

func TestBindAndClose(t *testing.T) {
	l, _ := listen(t, "127.0.0.1:0")
	require.True(t, InUse(bindAndClose(l.Addr().(*net.TCPAddr).AddrPort())))
	require.NoError(t, bindAndClose(netip.MustParseAddrPort("0.0.0.0:0")))
}

func TestErrorsOfWindowsSayInUse(t *testing.T) {
	for errno, want := range map[syscall.Errno]bool{syscall.EADDRINUSE: true, 10048: true, 10013: true, syscall.EACCES: false} {
		err := error(&net.OpError{Op: "listen", Err: os.NewSyscallError("bind", errno)})
		require.Equal(t, want, InUse(err), err)
		if err = translate(err); want {
			require.ErrorContains(t, err, "address already in use")
		} else {
			require.NotContains(t, err.Error(), "in use")
		}
		require.ErrorIs(t, err, errno)
	}
}
