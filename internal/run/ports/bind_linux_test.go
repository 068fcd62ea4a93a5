//go:build !nonlinux

package ports

import (
	"net"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestExclusiveListenerCanBeKeptAndReopened(t *testing.T) {
	l, err := listenExclusive(net.ListenConfig{}, "127.0.0.1:0")
	require.NoError(t, err)
	addr := l.Addr().String()
	client, err := net.Dial("tcp", addr)
	require.NoError(t, err)
	defer client.Close()
	server, err := l.Accept()
	require.NoError(t, err)
	defer server.Close()
	var k Keeper
	defer k.Close()
	k.Adopt(portOf(l))
	k.Keep(l.(*net.TCPListener))
	l.Close()

	l, err = Listen(addr)
	require.NoError(t, err)
	l.Close()
}

func TestExclusiveListenerLeavesAKeptPortAlone(t *testing.T) {
	l, err := Listen("127.0.0.1:0")
	require.NoError(t, err)
	var k Keeper
	defer k.Close()
	k.Adopt(portOf(l))
	k.Keep(l.(*net.TCPListener))
	l.Close()
	_, err = listenExclusive(net.ListenConfig{}, l.Addr().String())
	require.ErrorIs(t, err, syscall.EADDRINUSE)
}
