package transport

import (
	"errors"
	"runtime"
)

// While a request is parked, a second goroutine reads the connection's next frame, so that a disconnect
// is noticed. The two goroutines then take turns.

// States of the goroutine that reads ahead.
const (
	readsAhead int32 = iota
	hasRead          // it has put its frame in the channel
	takesOver        // it serves the connection once it has the frame
)

// errTakenOver tells a goroutine that another one serves the connection.
var errTakenOver = errors.New("another goroutine serves the connection")

// next returns the frame that was read ahead, or reads a new one. If the read-ahead is still in
// progress, next returns errTakenOver and the reading goroutine takes over the connection. A parked
// request then costs one goroutine switch instead of two.
func (c *Conn) next() ([]byte, error) {
	if ch := c.ahead; ch != nil {
		c.ahead = nil
		if c.reader.CompareAndSwap(readsAhead, takesOver) {
			return nil, errTakenOver
		}
		f := <-ch
		return f.bytes, f.Err
	}
	return c.readFrame()
}

// ReadAhead starts to read the next frame while a request is parked. The channel receives the
// frame, or the error that ends the connection. The receiver must put the value back for next.
func (c *Conn) ReadAhead() chan Frame {
	if c.ahead == nil {
		if c.aheadChan == nil {
			c.aheadChan = make(chan Frame, 1)
		}
		c.ahead = c.aheadChan
		c.reader.Store(readsAhead)
		select {
		case c.wakeSpare <- struct{}{}:
		default:
			c.server.set.Runner.Fork(func() {
				growStack()
				c.finish(c.readAndServe())
			})
		}
	}
	return c.ahead
}

// readAndServe reads a frame ahead. If the parked request has ended by then, it serves the connection.
func (c *Conn) readAndServe() error {
	f, err := c.readFrame()
	if isClientsClose(err) {
		c.noteGivenUp()
	}
	if c.reader.CompareAndSwap(readsAhead, hasRead) {
		c.aheadChan <- Frame{f, err}
		return errTakenOver
	}
	return c.loop(f, err)
}

// finish is the last step of each goroutine of a connection. One that has been taken over stays as the
// spare for the next ReadAhead, because a new goroutine for each request slows a large rebalance by a tenth.
func (c *Conn) finish(err error) {
	for ; err == errTakenOver; err = c.readAndServe() {
		if !c.awaitAsSpare() {
			return
		}
	}
	c.end(err)
}

// awaitAsSpare reports whether ReadAhead has chosen the calling goroutine. A connection keeps one spare.
func (c *Conn) awaitAsSpare() bool {
	if !c.hasSpare.CompareAndSwap(false, true) {
		return false
	}
	defer c.hasSpare.Store(false)
	select {
	case <-c.wakeSpare:
		return true
	case <-c.done:
		return false
	}
}

// growStack gives a new goroutine enough stack for the request chain. The runtime would otherwise
// grow it at the end of the chain, where it must adjust every frame.
//
//go:noinline
func growStack() {
	var frame [5 << 10]byte
	runtime.KeepAlive(&frame)
}
