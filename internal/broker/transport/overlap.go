package transport

import (
	"context"
	"io"
	"runtime"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
)

// This file keeps kafka-go's Conn from spinning on the clock of the build tag faketime.
//
// Goroutines that share a Conn wait for their responses under one sync.Mutex. If its holder finds the
// header of another goroutine's response, it unlocks and locks the mutex in a loop. With the tag,
// nothing preempts that loop. It ends only if Unlock passes the mutex to a waiter, and a mutex does
// that once it has woken a waiter in vain who has waited for over 1 ms.
//
// While requests overlap, a response is therefore written in two parts:
//
//  1. The header makes a wrong holder pass the mutex on, and wait for it again.
//  2. The body follows when every waiter has waited for over 1 ms. Its reader may then take the mutex
//     for its next request, ahead of the waiters, but will pass it on at the next header.

const (
	// responseHeaderBytes is the size and the correlation ID, by which kafka-go recognizes a response.
	responseHeaderBytes = 8
	// starvationTime is the wait after which a sync.Mutex considers a waiter starved.
	starvationTime = time.Millisecond
	// maxOverlapWaits bounds the delay of a body for a client that never stops sending.
	maxOverlapWaits = 1000
)

// A turn identifies a request that may share its connection with other goroutines of kafka-go. Its
// value is the request's number on the connection, or noTurn for all other requests.
type turn int64

const noTurn turn = 0

// currentTurn returns the turn of the request in progress.
func (c *Conn) currentTurn() turn {
	h := &c.header
	if !faketime.Enabled || !c.MayBeConn(h.Key, h.Version, h.ClientID) {
		return noTurn
	}
	if faketime.InBubble() { // its time stops while a goroutine waits for a mutex
		return noTurn
	}
	return turn(c.arrivals.Load())
}

func (c *Conn) hasRequestAfter(t turn) bool {
	return c.arrivals.Load() > int64(t) || c.input.undispatched.Load() > 0 || c.input.source.unread() > 0
}

// awaitTurn returns when the caller may write a response that begins with start. It may write the
// header itself, and returns the remainder of start.
func (c *Conn) awaitTurn(t turn, out io.Writer, start []byte) (rest []byte, err error) {
	if t == noTurn {
		return start, nil
	}
	c.sleepAlone(0)
	if !c.hasRequestAfter(t) {
		return start, nil
	}
	if _, err := out.Write(start[:responseHeaderBytes]); err != nil {
		return nil, err
	}
	for range maxOverlapWaits {
		before := c.input.arrived()
		c.sleepAlone(starvationTime)
		if c.input.arrived() == before {
			break
		}
	}
	return start[responseHeaderBytes:], nil
}

// sleepAlone sleeps for a few microseconds more than d, until a moment at which nothing else happens.
// A request that the client sent at the moment of a response would have a waiter who has not waited.
func (c *Conn) sleepAlone(d time.Duration) {
	const period, stride = 4999, 1931 // primes, so that the extra times differ and are not round
	extra := time.Duration(1 + c.server.set.turns.Add(1)*stride%period)
	eventloop.SleepUnless(d+extra, c.socketClosed)
	runtime.Gosched() // if another timer is due by chance, its goroutine runs first
}

// exposeInput copies the input of a connection that hides its socket into a pipe, in which later
// requests can be seen.
func (c *Conn) exposeInput() {
	_, isOpaque := c.input.source.(opaqueSource)
	if !faketime.Enabled || !isOpaque || faketime.InBubble() {
		return
	}
	reader, writer := memnet.Pipe()
	c.input.source = memorySource{&c.input, reader}
	context.AfterFunc(c.ctx, func() { reader.Close() }) // the pipe may be full
	go func() {
		_, _ = io.Copy(writer, c.nc) // any error ends the connection
		writer.Close()
	}()
}
