package kafkagotest

import (
	"cmp"
	"encoding/binary"
	"errors"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/segmentio/kafka-go"
)

// minSessionTimeout is Kafka's default minimum. A shorter session is a test's setting, which relies
// on short heartbeats.
const minSessionTimeout = 6 * time.Second

// shortenHeartbeats lets a member learn of a rebalance at once, but of a fault no sooner than with
// its own interval. config has a dialer of its own.
//
// A failed heartbeat ends the generation, and the reader rejoins without reporting an error. Until
// then, FetchMessage and CommitMessages do report the fault, so an early heartbeat would hide it.
func shortenHeartbeats(config *kafka.ReaderConfig, interval time.Duration) {
	own := cmp.Or(config.HeartbeatInterval, 3*time.Second)
	if earlier, ok := config.Logger.(*generation); ok { // config is configured again
		config.Logger = earlier.logger
		if own == earlier.interval {
			own += earlier.saved
		}
	}
	if session := cmp.Or(config.SessionTimeout, 30*time.Second); session >= minSessionTimeout && own >= session {
		config.HeartbeatInterval = own // the session expires, as in production
		return
	}
	shorten(&config.HeartbeatInterval, interval)
	if own <= interval || config.GroupID == "" {
		return
	}
	g := &generation{logger: config.Logger, interval: interval, saved: own - interval}
	config.Logger = g
	config.Dialer.DialFunc = wrapConns(*config.Dialer, func(nc net.Conn) net.Conn { return watchedConn{nc, g} })
}

// generation keeps a reader's generation alive after a fault has ended its heartbeats. It is a
// kafka.Logger because kafka-go calls nothing else between the two, and holds no mutex there.
type generation struct {
	logger          kafka.Logger // the application's, or nil
	interval, saved time.Duration

	mu       sync.Mutex
	ended    chan struct{} // nil between generations
	failedAt time.Time
}

func (g *generation) Printf(format string, args ...any) {
	switch {
	case strings.HasPrefix(format, "started commit for group"):
		g.reset(make(chan struct{}))
	case strings.HasPrefix(format, "stopped commit for group"): // as when the reader is closed
		g.reset(nil)
	case strings.HasPrefix(format, "stopped heartbeat for group"):
		g.awaitOwnHeartbeat()
	}
	if g.logger != nil {
		g.logger.Printf(format, args...)
	}
}

func (g *generation) reset(ended chan struct{}) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ended != nil {
		close(g.ended)
	}
	g.ended, g.failedAt = ended, time.Time{}
}

func (g *generation) noteFault() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.failedAt = time.Now()
}

// awaitOwnHeartbeat waits as if the latest fault had begun just after a heartbeat.
func (g *generation) awaitOwnHeartbeat() {
	g.mu.Lock()
	ended, wait := g.ended, time.Until(g.failedAt.Add(g.saved))
	g.mu.Unlock()
	if ended != nil && wait > 0 {
		select {
		case <-ended:
		case <-time.After(wait):
		}
	}
}

// watchedConn reports broken connections and missing coordinators to a generation.
type watchedConn struct {
	net.Conn
	g *generation
}

func (c watchedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if isFault(err) || isCoordinatorError(p[:n]) {
		c.g.noteFault()
	}
	return n, err
}

func (c watchedConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	if isFault(err) {
		c.g.noteFault()
	}
	return n, err
}

// isFault is false for a connection that the reader has closed itself.
func isFault(err error) bool { return err != nil && !errors.Is(err, net.ErrClosed) }

// isCoordinatorError recognizes a Heartbeat response of version 0, which has a size, a correlation
// ID and an error code. It cannot see through TLS.
func isCoordinatorError(frame []byte) bool {
	if len(frame) != 10 || binary.BigEndian.Uint32(frame) != 6 {
		return false
	}
	switch kafka.Error(binary.BigEndian.Uint16(frame[8:])) {
	case kafka.NotCoordinatorForGroup, kafka.GroupCoordinatorNotAvailable, kafka.GroupLoadInProgress:
		return true
	}
	return false
}
