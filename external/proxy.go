package external

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/run/ports"
	"github.com/fakekafka/fakekafka/internal/run/sockets"
)

const (
	// A cleanup that starts lateCleanup after a crash means that the supervisor has stopped waiting
	// for the crashed function. The port then stays reserved for lingerTime, so that the function
	// cannot reach a listener that reuses it.
	lateCleanup = 500 * time.Millisecond
	lingerTime  = time.Minute
	// acceptBackoff is the pause after an error such as a lack of file descriptors.
	acceptBackoff = 10 * time.Millisecond
)

// Proxy starts a TCP proxy to addr, a HOST:PORT, and returns its own loopback address. When the
// incarnation crashes or exits, the proxy cuts all connections on both sides and forwards nothing more.
// At an exit, it first delivers what the process has written, except for a request that a search
// holds. It waits for the server to accept those bytes, for at most 5 s and half of WaitLimit.
//
// A step lasts from a request until the first bytes of the server's response. A step that fails
// resets the connection, so it loses either the request or the response. Requests that the client
// sends while it waits belong to the same step. So does the request after a command that has no
// response, such as MySQL's COM_STMT_CLOSE.
//
// The name of a step is name followed by a description of the request:
//
//	PostgreSQL       db INSERT inbox, db COMMIT
//	Redis            cache SET
//	HTTP/1           payments POST /charges/{id}
//	TLS and others   db exchange 1 to db exchange 12 on each connection, then db later exchange
//
// In the first three, connection setup and pings are not steps. Proxy does not work in a
// testing/synctest bubble.
func Proxy(p *fakekafka.Process, name, addr string) (string, error) {
	listener, err := listen(p, name, addr)
	if err != nil {
		return "", fmt.Errorf("external: Proxy %q: %w", name, err)
	}
	x := &proxy{p: p, name: name, target: addr, listener: listener}
	x.running, x.noteExit = context.WithCancel(context.Background())
	x.unflushed.Add(1)
	core.BeforeExit(p, x.flush)
	ended := make(chan time.Time, 1)
	context.AfterFunc(p.Context(), func() {
		x.sockets.closeAll()
		ended <- time.Now()
	})
	go x.accept()
	p.Cleanup(func() {
		if time.Since(<-ended) < lateCleanup {
			_ = listener.Close()
		} else {
			time.AfterFunc(lingerTime, func() { _ = listener.Close() })
		}
	})
	return listener.Addr().String(), nil
}

func listen(p *fakekafka.Process, name, addr string) (*net.TCPListener, error) {
	if err := usable(p, name); err != nil {
		return nil, err
	}
	if bubble.Active() {
		return nil, errors.New("a real socket would freeze the bubble; use no InMemoryNetwork() and no Bubble")
	}
	// The address is not quoted, because a connection string in its place may hold a password.
	_, port, err := net.SplitHostPort(addr)
	if n, invalid := strconv.ParseUint(port, 10, 16); err != nil || invalid != nil || n == 0 {
		return nil, errors.New("the address must be HOST:PORT with a port from 1 to 65535, such as 127.0.0.1:5432")
	}
	defer core.AwaitServer(p, name)() // for the name server
	if _, err := net.ResolveTCPAddr("tcp", addr); err != nil {
		return nil, err
	}
	l, err := ports.Listen("127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	return l.(*net.TCPListener), nil
}

type proxy struct {
	p            *fakekafka.Process
	name, target string
	listener     *net.TCPListener
	sockets      closers

	running   context.Context // ends when the flush begins
	noteExit  context.CancelFunc
	unflushed sync.WaitGroup // the listener and the connections that may have requests to forward
}

// accept serves the connections that the process opens before its exit, and resets later ones.
func (x *proxy) accept() {
	start := func(client *net.TCPConn) {
		x.unflushed.Add(1)
		go x.serve(client)
	}
	for x.acceptOne(start) {
	}
	_ = x.listener.SetDeadline(time.Time{})
	for sockets.HasBacklog(x.listener) && x.acceptOne(start) {
	}
	x.unflushed.Done()
	<-x.p.Context().Done()
	for x.acceptOne(reset) {
	}
}

// acceptOne reports false if the listener is closed, or a flush has interrupted it.
func (x *proxy) acceptOne(handle func(*net.TCPConn)) bool {
	switch client, err := x.listener.AcceptTCP(); {
	case errors.Is(err, net.ErrClosed) || errors.Is(err, os.ErrDeadlineExceeded):
		return false
	case err != nil:
		time.Sleep(acceptBackoff)
	default:
		handle(client)
	}
	return true
}

func (x *proxy) serve(client *net.TCPConn) {
	faketime.NoteConnection()
	faketime.Latency()
	connected := core.AwaitServer(x.p, x.name)
	conn, err := new(net.Dialer).DialContext(x.p.Context(), "tcp", x.target)
	connected()
	if err != nil {
		reset(client)
		x.unflushed.Done()
		return
	}
	r := newRelay(x.p, x.name, client, conn.(*net.TCPConn))
	defer x.sockets.add(r.end)()
	defer context.AfterFunc(x.running, r.beginFlush)()
	r.run(x.unflushed.Done)
}
