//go:build !linux

package explorer

import "net"

// markOfPeer returns no mark, because only Linux shows which process has a socket.
func markOfPeer(net.Conn) (mark string, closed bool) { return "", false }
