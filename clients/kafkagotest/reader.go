package kafkagotest

import (
	"cmp"
	"net"
	"time"

	"github.com/segmentio/kafka-go"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// ConfigureReader points config at a cluster, a scope or a process. It sets the brokers, short
// timers, and a copy of the dialer with the client ID, TLS and SASL. Call it after the application
// has filled in config. For a group, it also wraps the Logger, which still receives every message.
//
// Commit mode, start offset, isolation, balancers and retry counts stay the application's. So do
// JoinGroupBackoff and ReadBackoffMin, since a shorter backoff would use up MaxAttempts during a
// broker restart. [fakekafka.KeepTimers] keeps all timers.
func ConfigureReader(target fakekafka.Target, clientID string, config *kafka.ReaderConfig, opts ...fakekafka.ClientOption) {
	c := target.ClientConfig(clientID, opts...)
	dialer := *cmp.Or(config.Dialer, kafka.DefaultDialer)
	config.Brokers, config.Dialer = c.Addrs, &dialer
	dialer.ClientID = c.ClientID
	if c.Dial != nil {
		dialer.DialFunc, dialer.Resolver = c.Dial, nil
	}
	if !c.Real {
		dialer.TLS = c.TLS
	}
	if !c.KeepSASL {
		dialer.SASLMechanism = mechanism(c)
	}
	if c.InBubble {
		adaptToBubble()
		if dialer.TLS == nil { // the frames must be visible
			dialer.DialFunc = wrapConns(dialer, newTurnConn)
		}
	}
	if !c.ShortTimers {
		return
	}
	tick := 10 * time.Millisecond
	if c.InBubble {
		tick = 500 * time.Millisecond // well within WaitLimit, and cheap during a long sleep
	}
	shortenHeartbeats(config, tick)
	if config.CommitInterval > 0 { // zero means synchronous commits
		shorten(&config.CommitInterval, tick)
	}
	if own := cmp.Or(config.MaxWait, 10*time.Second); own > tick {
		config.MaxWait = tick
		dialer.DialFunc = keepFetchTimeout(dialer, tick, own)
	}
}

// keepFetchTimeout returns a dialer whose connections time out as if MaxWait were still timeout.
//
// kafka-go also uses MaxWait as the deadline for the fetch response. With a short one, a reader
// would never receive a record from a broker with some latency, or on a busy machine.
func keepFetchTimeout(d kafka.Dialer, maxWait, timeout time.Duration) dialFunc {
	return wrapConns(d, func(nc net.Conn) net.Conn { return fetchConn{nc, maxWait, timeout} })
}

type fetchConn struct {
	net.Conn
	maxWait, timeout time.Duration
}

func (c fetchConn) SetReadDeadline(t time.Time) error { return c.Conn.SetReadDeadline(c.extend(t)) }

// SetWriteDeadline gets the same deadline, which a new connection's handshake may have used up.
func (c fetchConn) SetWriteDeadline(t time.Time) error { return c.Conn.SetWriteDeadline(c.extend(t)) }

func (c fetchConn) extend(t time.Time) time.Time {
	if !t.IsZero() && time.Until(t) <= c.maxWait { // the reader's other deadlines are seconds away
		t = t.Add(c.timeout - c.maxWait)
	}
	return t
}
