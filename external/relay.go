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
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/run/sockets"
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
	exited         chan struct{} // closed when the flush begins
	forwarded      chan struct{} // closed when no more requests will go to the server
	isBulk         atomic.Bool   // the client has sent bulkSize at once since the latest response

	// Only the goroutine that forwards requests uses these.
	stream   stepname.Stream
	oneWay   stepname.OneWay
	numbered int
	call     core.Call // of the last step
}

func newRelay(p *fakekafka.Process, name string, client, server *net.TCPConn) *relay {
	r := &relay{p: p, name: name, client: client, server: server, pacer: newPacer(p, name, server.RemoteAddr())}
	r.exited, r.forwarded = make(chan struct{}), make(chan struct{})
	r.call.Lane = goroutineID() // each connection has its own
	r.call.IsAbandoned = func() bool { return sockets.HungUp(client) }
	r.ctx, r.cancel = context.WithCancel(p.Context())
	return r
}

// run returns when the connection has ended. It calls forwarded when no more requests will follow.
func (r *relay) run(forwarded func()) {
	var wg sync.WaitGroup
	wg.Go(func() {
		defer forwarded()
		defer close(r.forwarded)
		switch err := r.forwardRequests(); {
		case err == io.EOF:
			_ = r.server.CloseWrite()
		case err != errFlushed:
			r.cut()
		}
	})
	if r.forwardResponses() == io.EOF {
		_ = r.client.CloseWrite()
	} else {
		r.end()
	}
	r.pacer.close()
	wg.Wait()
	r.cancel()
	_ = r.client.Close()
	_ = r.server.Close()
}

// forwardRequests copies from the client to the server, and returns why it has stopped.
func (r *relay) forwardRequests() error {
	buf := make([]byte, relayBuffer)
	for {
		n, err := r.readRequest(buf)
		r.pacer.noteClient()
		isAdmitted := n == 0 || r.admitRequest(buf[:n])
		switch {
		case r.hasEnded():
			return net.ErrClosed
		case !isAdmitted:
			return errFlushed
		case n == 0:
			return err
		}
		if err := r.send(buf[:n]); err != nil {
			return err
		}
	}
}

// send writes to the server, and suspends the step if it expects no response so far.
func (r *relay) send(data []byte) error {
	mayRespond, isComplete := r.oneWay.Feed(data)
	e := r.latest.Load()
	if e != nil {
		e.activate(mayRespond)
	}
	r.pacer.request(data)
	faketime.NoteTransfer(len(data))
	_, err := r.server.Write(data)
	if e != nil && isComplete && e.suspend() {
		r.pacer.noteOneWay()
	}
	return err
}

// forwardResponses copies from the server to the client, and returns why it has stopped.
func (r *relay) forwardResponses() error {
	buf := make([]byte, relayBuffer)
	for {
		n, err := r.server.Read(buf)
		r.pacer.suspend() // a search may hold the response
		r.admitResponse()
		r.pacer.response(buf[:n])
		switch {
		case r.hasEnded():
			return net.ErrClosed
		case n == 0:
			return err
		case concurrent.Closed(r.exited):
			continue
		}
		r.isBulk.Store(false)
		faketime.NoteTransfer(n)
		// A client that is gone may have left requests, which a cut would discard.
		if _, err := r.client.Write(buf[:n]); err != nil && concurrent.Closed(r.forwarded) {
			return err
		}
	}
}

func (r *relay) hasEnded() bool { return r.ctx.Err() != nil || r.p.Context().Err() != nil }

// admitRequest returns when data may go to the server or the connection has ended. It reports false
// if the process has exited while a search held data back.
func (r *relay) admitRequest(data []byte) bool {
	name, known := r.stream.Feed(data)
	if e := r.latest.Load(); e != nil {
		if !concurrent.Closed(e.answered) {
			return true // the server may need these bytes before it responds
		}
		select {
		case <-e.done:
		case <-r.exited:
		case <-r.ctx.Done():
		}
	}
	if name == "" && !known {
		name = "later exchange"
		if r.numbered < maxNumbered {
			r.numbered++
			name = fmt.Sprint("exchange ", r.numbered)
		}
	}
	if name == "" || r.ctx.Err() != nil || concurrent.Closed(r.exited) {
		return true
	}
	begun, refused := make(chan struct{}), make(chan struct{})
	if core.InRun(r.p) && name != "COMMIT" { // which has the content of the step before it
		r.call.Content = exchangeContent(data)
	}
	r.call.HTTP = known && requestLine.Match(data)
	r.call.Withheld = new(atomic.Bool)
	go r.step(name, r.call, begun, refused)
	select {
	case <-begun:
	case <-refused:
		r.refuse(data)
	case <-r.exited:
		// A held request counts as not yet written. Its delivery would hide a missing wait for it.
		return concurrent.Closed(begun) || !r.call.Withheld.Load()
	case <-r.ctx.Done():
	}
	return true
}

// step runs an exchange. It has its own goroutine, because both directions must keep moving.
func (r *relay) step(name string, call core.Call, begun, refused chan<- struct{}) {
	e := &exchange{p: r.p, name: r.name + " " + name, answered: make(chan struct{}), done: make(chan struct{})}
	err := core.Step(r.p, e.name, call, func() error {
		defer e.activate(true)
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
		r.end()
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
