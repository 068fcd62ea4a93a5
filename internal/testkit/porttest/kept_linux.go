package porttest

import (
	"net/netip"
	"os"
	"strconv"
	"syscall"
	"testing"
)

// Kept reports whether this program has a socket on an IPv4 address that neither listens nor is
// connected. Unlike a trial bind, that does not depend on other programs or on closed connections.
func Kept(tb testing.TB, addr string) bool {
	tb.Helper()
	want := netip.MustParseAddrPort(addr)
	entries, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		tb.Fatal(err)
	}
	for _, entry := range entries {
		fd, _ := strconv.Atoi(entry.Name())
		name, _ := syscall.Getsockname(fd)
		at, ok := name.(*syscall.SockaddrInet4)
		if !ok || at.Port != int(want.Port()) || at.Addr != want.Addr().As4() {
			continue
		}
		listens, _ := syscall.GetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_ACCEPTCONN)
		if _, err := syscall.Getpeername(fd); listens == 0 && err == syscall.ENOTCONN {
			return true
		}
	}
	return false
}
