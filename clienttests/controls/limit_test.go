package controls

import (
	"net"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// stallingListener accepts connections whose writes block from when isStalled is set until resumed is closed.
type stallingListener struct {
	net.Listener
	showsSocket bool // the broker can inspect the sockets, which are not full
	isStalled   atomic.Bool
	resumed     chan struct{}
}

type stallingConn struct {
	net.Conn
	l *stallingListener
}

type inspectableConn struct {
	stallingConn
	syscall.Conn
}

func (l *stallingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	if l.showsSocket {
		return inspectableConn{stallingConn{conn, l}, conn.(syscall.Conn)}, nil
	}
	return stallingConn{conn, l}, nil
}

func (c stallingConn) Write(b []byte) (int, error) {
	if c.l.isStalled.Load() {
		<-c.l.resumed
	}
	return c.Conn.Write(b)
}

func TestControlContinuesAfterItsTimeLimit(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("Windows does not report whether a socket is full")
	}
	requireOneRow(t, true, `a call continues after 2s, although broker 1 is still handling a request of client "a"`)
}

func TestControlAssumesThatAHiddenSocketIsFull(t *testing.T) {
	t.Parallel()
	requireOneRow(t, false, `a call continues after 100ms, although client "a" has not read a response of broker 1`)
}

// requireOneRow releases a request whose response cannot be written, and makes a second control.
func requireOneRow(t *testing.T, showsSocket bool, row string) {
	l := &stallingListener{showsSocket: showsSocket, resumed: make(chan struct{})}
	k := fk.Start(t, orders, fk.ListenFunc(func(network, address string) (_ net.Listener, err error) {
		l.Listener, err = net.Listen(network, address)
		return l, err
	}))
	defer close(l.resumed)
	hold := k.On(fk.Produce).Hold()
	connect(t, k, "a").Produce(t.Context(), &kgo.Record{Topic: "orders"}, nil)
	hold.Await(t)

	l.isStalled.Store(true)
	hold.Release()
	k.Topic("orders").BumpLeaderEpoch(0)
	require.Equal(t, 1, strings.Count(k.Timeline(), row), "only the first call waits\n%s", k.Timeline())
}
