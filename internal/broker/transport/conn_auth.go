package transport

import (
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/authn"
)

// secure sets up the layers that the connection's listener requires.
func (c *Conn) secure() {
	l := c.Listener
	c.in, c.out = &c.input, c.nc
	if l.Protocol.TLS() {
		c.tls = newTLSStream(c.nc, &c.input, l.TLSConfig())
		c.in, c.out = c.tls, c.tls
	}
	if l.SASL != nil {
		c.SASL = l.SASL.NewSession()
		c.frames.SetLimit(l.FrameLimit)
	}
}

// establish starts the time limit for authentication and completes TLS.
func (c *Conn) establish() error {
	if c.tls == nil && c.SASL == nil {
		return nil
	}
	c.authTimer = time.AfterFunc(authn.Timeout, func() {
		c.server.set.Runner.Go(func() {
			c.Diagnose(fmt.Sprintf("did not set up %s within %s", c.Listener.Protocol, authn.Timeout))
			c.Close("authentication timed out")
		})
	})
	c.OnClose(func() { c.authTimer.Stop() })
	if c.tls == nil {
		return nil
	}
	principal, err := c.handshake()
	if err == nil && c.SASL == nil {
		c.Authenticated(principal)
	}
	return err
}

// Authenticated sets the principal and lifts the limits of an unauthenticated connection.
func (c *Conn) Authenticated(principal string) {
	concurrent.Store(&c.principal, &principal)
	if c.authTimer != nil { // an optional login has no time limit
		c.authTimer.Stop()
	}
	c.frames.SetLimit(c.server.set.Meta.BrokerConfig(c.server.ID).FrameLimit)
}

// Principal returns the client's principal. Any goroutine may call it.
func (c *Conn) Principal() string {
	if p := concurrent.Load(&c.principal); p != nil {
		return *p
	}
	return authn.Anonymous
}

// User returns the name in the request's principal.
func (r *Request) User() string { return strings.TrimPrefix(r.Principal, "User:") }

// Diagnose records why the client cannot use the connection, for the log and for failed waits.
// The text continues "The client". An empty one is ignored.
func (c *Conn) Diagnose(problem string) {
	if problem == "" {
		return
	}
	text, isNew := c.noteRejection(problem)
	level := slog.LevelDebug
	if isNew {
		level = slog.LevelWarn
	}
	c.server.set.Log.Log(context.Background(), level, text, "remote", c.RemoteAddr.String())
}

// noteRejection is Diagnose without the log. It returns the whole text.
func (c *Conn) noteRejection(problem string) (text string, isNew bool) {
	who := "a client"
	if id := c.ClientID(); id != "" {
		who = fmt.Sprintf("client %.100q", id)
	} else if c.Owner != nil {
		who = fmt.Sprintf("a client of process %.100q", c.Owner.Name)
	}
	text = fmt.Sprintf("%s on listener %s %s", who, c.Listener.Name, problem)
	if !c.isServed.Load() { // later problems, such as an expired session, end with a new connection
		c.addLockout(Lockout{reconnects: true})
	}
	return text, c.server.set.Realm.Rejections.Add(c.likelyScope(), text)
}

// frameError returns the error for a bad frame size, with a diagnosis if the cause is known.
func (c *Conn) frameError(bad *wire.FrameError) error {
	problem := c.Listener.DiagnoseFrame([4]byte(binary.BigEndian.AppendUint32(nil, uint32(bad.Size))))
	if problem == "" && c.SASL != nil && concurrent.Load(&c.principal) == nil && bad.Size > 0 {
		problem = fmt.Sprintf("sent a request of more than %d bytes (sasl.server.max.receive.size) before SASL authentication", bad.Limit)
	}
	if problem == "" {
		return badInput{bad}
	}
	c.Diagnose(problem)
	return NoResponse("the client %s", problem)
}

// WriteRaw writes a frame without a response header.
func (c *Conn) WriteRaw(payload []byte) error {
	c.beginResponse()
	frame := append(binary.BigEndian.AppendUint32(nil, uint32(len(payload))), payload...)
	if c.sendQueue != nil || c.server.link.slow() {
		return c.enqueue(delayedResponse{b: frame, turn: noTurn, awaited: 1})
	}
	_, err := c.out.Write(frame)
	return err
}

// Reject closes the connection when the response to the current request has been delivered.
func (c *Conn) Reject(reason error) { c.rejected = reason }
