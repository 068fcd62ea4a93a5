// Package sockets hides the differences between the TCP sockets of Linux, macOS and Windows: which
// addresses conflict, when loopback packets arrive, and how to inspect a socket without blocking.
//
// The build tag "nonlinux" selects the socket code of macOS on Linux, here and in the packages ports and
// transport, so that CI can run it.
package sockets
