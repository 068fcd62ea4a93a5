package kafkagotest

import (
	"encoding/binary"
	"net"
	"sync"
)

// API keys of the requests that share a reader's connection to its coordinator.
const (
	offsetCommitKey = 8
	heartbeatKey    = 12
)

// turnConn keeps a heartbeat and a commit from waiting for their responses at the same time.
//
// kafka-go holds a mutex while it waits for a response, and a second request waits for that mutex
// after it has been written. This stops the time of a bubble. turnConn sends the same bytes at the
// same time, but its Write returns only when the earlier responses have been read.
type turnConn struct {
	net.Conn

	mu                  sync.Mutex
	changed             sync.Cond // unlike a mutex, it lets virtual time pass
	requests, responses frameCounter
	takesTurns          bool // the latest request is a heartbeat or a commit
	broken              bool // kafka-go closes the connection after any failed read
}

func newTurnConn(nc net.Conn) net.Conn {
	c := &turnConn{Conn: nc}
	c.changed.L = &c.mu
	return c
}

func (c *turnConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.requests.betweenFrames() {
		c.takesTurns = isHeartbeatOrCommit(p)
	}
	c.requests.add(p[:n])
	for err == nil && c.takesTurns && !c.broken && c.responses.complete < c.requests.complete-1 {
		c.changed.Wait()
	}
	return n, err
}

func (c *turnConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.responses.add(p[:n])
	c.broken = c.broken || err != nil
	c.changed.Broadcast()
	return n, err
}

func (c *turnConn) Close() error {
	c.mu.Lock()
	c.broken = true
	c.changed.Broadcast()
	c.mu.Unlock()
	return c.Conn.Close()
}

// isHeartbeatOrCommit reads the API key, which follows the size of a request.
func isHeartbeatOrCommit(request []byte) bool {
	if len(request) < 6 {
		return false
	}
	key := binary.BigEndian.Uint16(request[4:])
	return key == heartbeatKey || key == offsetCommitKey
}

// frameCounter counts the size-prefixed frames in one direction of a connection.
type frameCounter struct {
	complete  int
	sizeBytes int // how many bytes of the current frame's size have passed
	left      int // the size, and then the bytes of the frame that are still to come
}

func (f *frameCounter) betweenFrames() bool { return f.sizeBytes == 0 }

func (f *frameCounter) add(p []byte) {
	for len(p) > 0 {
		if f.sizeBytes < 4 {
			f.sizeBytes, f.left, p = f.sizeBytes+1, f.left<<8|int(p[0]), p[1:]
		} else {
			n := min(f.left, len(p))
			f.left, p = f.left-n, p[n:]
		}
		if f.sizeBytes == 4 && f.left == 0 {
			f.complete, f.sizeBytes = f.complete+1, 0
		}
	}
}
