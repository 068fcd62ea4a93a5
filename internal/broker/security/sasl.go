package security

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// This file serves SaslHandshake and SaslAuthenticate. Sessions follow the wall clock, because
// clients schedule their re-authentication by it.

var errNoSession = transport.NoResponse("the client has no valid SASL session")

// Authenticate is the stage that rejects the requests of a connection without a valid SASL session.
func (sm *Manager) Authenticate(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	if cn := r.Conn(); cn.SASL != nil {
		if result := cn.SASL.Admit(r.Key, time.Now()); result.Close {
			return conclude(cn, result, protocol.ErrorResponse(r.Body, wire.IllegalSASLState))
		}
	}
	return next(r)
}

// AuthenticateRaw serves a frame that holds a bare SASL message, after SaslHandshake v0. That
// format has no error code, so a failure only closes the connection.
func (sm *Manager) AuthenticateRaw(cn *transport.Conn, frame []byte) error {
	result := authenticate(cn, frame)
	if _, err := conclude(cn, result, nil); err != nil || result.Close {
		return errNoSession
	}
	return cn.WriteRaw(result.Reply)
}

// authenticate passes a message to the connection's session, which may call a user's validator.
func authenticate(cn *transport.Conn, message []byte) sasl.Result {
	cn.Waits(transport.ForCallback, nil)
	defer cn.Continues()
	return cn.SASL.Authenticate(message, time.Now())
}

// conclude applies a session's result to its connection and returns the handler's result.
func conclude(cn *transport.Conn, result sasl.Result, resp protocol.Response) (protocol.Response, error) {
	cn.Diagnose(result.Diagnosis)
	switch {
	case result.Close && result.Code == wire.None:
		return nil, errNoSession
	case result.Close:
		// sarama waits for the mutex that its login holds, so a bubble's time would never pass.
		if !cn.Traits(nil).Has(clientprofile.SharesBrokerLock) || !bubble.Active() {
			cn.Sleep(cn.Listener.FailureDelay)
		}
		cn.Reject(errNoSession)
	case cn.SASL.Principal() != "":
		cn.Authenticated(cn.SASL.Principal())
	}
	return resp, nil
}

// unexpectedSASL returns the diagnosis of a SASL request on a listener without SASL.
func (sm *Manager) unexpectedSASL() string {
	for _, p := range sm.Realm.Policies {
		if p.Protocol.SASL() {
			return "tried to authenticate with SASL, but the listener does not use SASL; connect to listener " + p.Name +
				", or turn off SASL in the client"
		}
	}
	return listener.UnexpectedSASL
}

func (sm *Manager) saslHandshake(r *transport.Request) (protocol.Response, error) {
	req, cn := r.Body.(*kmsg.SASLHandshakeRequest), r.Conn()
	resp := req.ResponseKind().(*kmsg.SASLHandshakeResponse)
	if cn != nil && cn.SASL == nil && cn.Listener.OptionalSASL != nil {
		cn.SASL = cn.Listener.OptionalSASL.NewSession()
	}
	if cn == nil || cn.SASL == nil { // the connection stays usable, as in Kafka
		if cn != nil {
			cn.Diagnose(sm.unexpectedSASL())
		}
		resp.ErrorCode = int16(wire.IllegalSASLState)
		return resp, nil
	}
	result := cn.SASL.Handshake(r.Version, req.Mechanism, time.Now())
	if resp.ErrorCode = int16(result.Code); result.Code != wire.IllegalSASLState {
		resp.SupportedMechanisms = append(resp.SupportedMechanisms, cmp.Or(cn.Listener.SASL, cn.Listener.OptionalSASL).Mechanisms...)
	}
	return conclude(cn, result, resp)
}

func (sm *Manager) saslAuthenticate(r *transport.Request) (protocol.Response, error) {
	req, cn := r.Body.(*kmsg.SASLAuthenticateRequest), r.Conn()
	resp := req.ResponseKind().(*kmsg.SASLAuthenticateResponse)
	if cn == nil || cn.SASL == nil {
		resp.ErrorCode = int16(wire.IllegalSASLState)
		resp.ErrorMessage = kmsg.StringPtr("SaslAuthenticate request received after successful authentication")
		return resp, nil
	}
	result := authenticate(cn, req.SASLAuthBytes)
	resp.ErrorCode, resp.ErrorMessage = int16(result.Code), &result.Message
	resp.SASLAuthBytes, resp.SessionLifetimeMillis = result.Reply, result.Lifetime.Milliseconds()
	return conclude(cn, result, resp)
}
