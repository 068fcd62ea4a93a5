// Package relay forwards TCP connections from one port to any of several others.
package relay

import (
	"context"
	"io"
	"net"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/ports"
)

// Start listens on addr. Connections go to the targets in turn, and skip those that refuse them.
// stop closes the port and all connections.
func Start(addr string, targets []string) (stop func(), err error) {
	l, err := ports.Listen(addr)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for turn := 0; ctx.Err() == nil; turn = (turn + 1) % len(targets) {
			if client, err := l.Accept(); err == nil {
				running.Go(func() { serve(ctx, client, targets, turn) })
			} else if ctx.Err() == nil { // such as too many open files
				time.Sleep(10 * time.Millisecond)
			}
		}
	})
	return func() {
		cancel()
		l.Close()
		running.Wait()
	}, nil
}

func serve(ctx context.Context, client net.Conn, targets []string, first int) {
	defer client.Close()
	for i := range targets {
		if server, err := new(net.Dialer).DialContext(ctx, "tcp", targets[(first+i)%len(targets)]); err == nil {
			pipe(ctx, client, server)
			return
		}
	}
}

// pipe copies in both directions until the server closes its connection or ctx ends. A client that
// has closed its sending side still gets its responses.
func pipe(ctx context.Context, client, server net.Conn) {
	closeBoth := func() {
		client.Close()
		server.Close()
	}
	defer context.AfterFunc(ctx, closeBoth)()
	var sending sync.WaitGroup
	sending.Go(func() {
		if _, err := io.Copy(server, client); err != nil || server.(*net.TCPConn).CloseWrite() != nil {
			closeBoth()
		}
	})
	_, _ = io.Copy(client, server) // any error ends the connection, like its end
	closeBoth()
	sending.Wait()
}
