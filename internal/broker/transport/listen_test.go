package transport

import (
	"net"
	"os"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAddressInUse(t *testing.T) {
	t.Parallel()
	for errno, want := range map[syscall.Errno]bool{syscall.EADDRINUSE: true, 10048: true, syscall.EACCES: false} {
		err := &net.OpError{Op: "listen", Err: os.NewSyscallError("bind", errno)}
		require.Equal(t, want, addressInUse(err), err)
	}
}
