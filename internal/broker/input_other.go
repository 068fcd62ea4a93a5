//go:build !unix

package broker

import "net"

func newSocketSource(in *input, nc net.Conn) source { return opaqueSource{in, nc} }
