package external

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/external/internal/stepname"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

const (
	relayBuffer = 32 << 10
	// maxNumbered is how many exchanges of an unknown protocol get their own names. It leaves room
	// for a few requests after a TLS handshake and a login.
	maxNumbered = 12
)

// relay forwards one connection of a proxy. It holds bytes only while Process.Step decides. It never
// waits for the rest of a request that it forwards, so a protocol that it misreads still makes progress.
type relay struct {
	p              *fakekafka.Process
	name           string
	client, server *net.TCPConn
	ctx            context.Context // ends with the connection or the incarnation
	cancel         context.CancelFunc
	pacer          *pacer
	latest         atomic.Pointer[exchange]

	// Only the goroutine that forwards requests uses these.
	stream   stepname.Stream
	numbered int
	call     core.Call // of the last step
}

// exchange is one step.
type exchange struct {
	answered chan struct{} // closed when the server has sent bytes or closed the connection
	done     chan struct{} // closed when the step has succeeded
}

func newRelay(p *fakekafka.Process, name string, client, server *net.TCPConn) *relay {
	r := &relay{p: p, name: name, client: client, server: server, pacer: newPacer(p, name, server.RemoteAddr())}
	r.call.Lane = goroutineID() // each connection has its own
	r.ctx, r.cancel = context.WithCancel(p.Context())
	return r
}

func (r *relay) run() {
	var wg sync.WaitGroup
	wg.Go(func() {
		r.forward(r.client, r.server, func(data []byte) {
			r.pacer.noteClient()
			r.admitRequest(data)
			r.pacer.request(data)
		})
	})
	r.forward(r.server, r.client, func(data []byte) {
		r.pacer.suspend() // a search may hold the response
		r.admitResponse()
		r.pacer.response(data)
	})
	r.pacer.close()
	wg.Wait()
	r.cancel()
	_ = r.client.Close()
	_ = r.server.Close()
}

// forward copies one direction. It passes each read to admit first, also the empty one at the end.
func (r *relay) forward(from, to *net.TCPConn, admit func([]byte)) {
	buf := make([]byte, relayBuffer)
	for {
		n, err := from.Read(buf)
		admit(buf[:n])
		switch {
		case r.ctx.Err() != nil || r.p.Context().Err() != nil:
			err = net.ErrClosed
		case n > 0:
			faketime.NoteTransfer(n)
			_, err = to.Write(buf[:n])
		case err == io.EOF:
			_ = to.CloseWrite()
			return
		}
		if err != nil {
			r.cut()
			return
		}
	}
}

// admitRequest returns when data may go to the server or the connection has ended.
func (r *relay) admitRequest(data []byte) {
	if len(data) == 0 {
		return
	}
	name, known := r.stream.Feed(data)
	if e := r.latest.Load(); e != nil {
		if !concurrent.Closed(e.answered) {
			return // the server may need these bytes before it responds
		}
		r.await(e.done)
	}
	if name == "" && !known {
		name = "later exchange"
		if r.numbered < maxNumbered {
			r.numbered++
			name = fmt.Sprint("exchange ", r.numbered)
		}
	}
	if name != "" && r.ctx.Err() == nil {
		begun, refused := make(chan struct{}), make(chan struct{})
		if core.InRun(r.p) && name != "COMMIT" { // which has the content of the step before it
			r.call.Content = exchangeContent(data)
		}
		r.call.HTTP = known && requestLine.Match(data)
		go r.step(name, r.call, begun, refused)
		select {
		case <-begun:
		case <-refused:
			r.refuse(data)
		case <-r.ctx.Done():
		}
	}
}

// step runs an exchange. It has its own goroutine, because both directions must keep moving.
func (r *relay) step(name string, call core.Call, begun, refused chan<- struct{}) {
	e := &exchange{answered: make(chan struct{}), done: make(chan struct{})}
	err := core.Step(r.p, r.name+" "+name, call, func() error {
		r.latest.Store(e)
		close(begun)
		if r.await(e.answered); !concurrent.Closed(e.answered) {
			return net.ErrClosed
		}
		return nil
	})
	switch {
	case errors.Is(err, core.ErrUnavailable):
		close(refused)
	case err != nil:
		r.cut()
	default:
		close(e.done)
	}
}

// admitResponse returns when the server's bytes may go to the client or the connection has ended.
func (r *relay) admitResponse() {
	if e := r.latest.Load(); e != nil && !concurrent.Closed(e.answered) && r.ctx.Err() == nil {
		close(e.answered)
		r.await(e.done)
	}
}

func (r *relay) await(ch <-chan struct{}) {
	select {
	case <-ch:
	case <-r.ctx.Done():
	}
}

func (r *relay) cut() {
	r.cancel()
	reset(r.server)
	reset(r.client)
}

// reset closes a connection and discards its unsent bytes. The peer gets an error, not an EOF that
// it could take for the end of a message.
func reset(conn *net.TCPConn) {
	_ = conn.SetLinger(0)
	_ = conn.Close()
}
