package sasl

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

type state int8

const (
	awaitHandshake state = iota
	awaitRequest         // after SaslHandshake v1: messages arrive in SaslAuthenticate requests
	awaitRaw             // after SaslHandshake v0: messages arrive in frames without a header
	authenticated
	failed
)

const (
	// minReauthInterval is how soon one re-authentication may follow another.
	minReauthInterval = time.Second
	// longest bounds lifetimes, so that they overflow neither here nor in clients.
	longest = 100 * 365 * 24 * time.Hour
)

// Millis converts milliseconds to a duration from 0 to 100 years.
func Millis(ms int64) time.Duration {
	return time.Duration(min(max(ms, 0), longest.Milliseconds())) * time.Millisecond
}

// Session is the SASL state of one connection. Only Expire may be called concurrently.
type Session struct {
	server     *Server
	state      state
	mechanism  string
	exchange   exchange
	identity   identity
	expires    time.Time // zero: never
	lastReauth time.Time
	expired    atomic.Bool // by Expire
}

// Result tells the connection what to do. The zero value means to proceed.
type Result struct {
	Code     wire.Code
	Message  string        // the response's error message
	Reply    []byte        // the mechanism's message to the client
	Lifetime time.Duration // of the session that just began; 0: unlimited
	// Close means that the connection ends: after the response if Code is set, else without one.
	Close bool
	// Diagnosis describes a problem for the log. It continues "The client".
	Diagnosis string
}

// NewSession returns the state of a new connection.
func (s *Server) NewSession() *Session { return &Session{server: s} }

// Principal returns the principal, such as "User:alice", or "" before the first authentication.
func (s *Session) Principal() string { return s.identity.principal }

// ByToken reports whether the client authenticated with a delegation token.
func (s *Session) ByToken() bool { return s.identity.byToken }

// Raw reports whether the next frame is a bare SASL message, to be passed to Authenticate.
func (s *Session) Raw() bool { return s.state == awaitRaw }

// Authenticated reports whether the client has logged in, and no new login is in progress.
func (s *Session) Authenticated() bool { return s.state == authenticated }

// Expire ends the session's lifetime now.
func (s *Session) Expire() { s.expired.Store(true) }

func (s *Session) fail(code wire.Code, format string, args ...any) Result {
	s.state = failed
	return Result{Code: code, Close: true, Diagnosis: fmt.Sprintf(format, args...)}
}

// Admit decides whether a request may be handled in the current state.
func (s *Session) Admit(key wire.Key, now time.Time) Result {
	switch s.state {
	case authenticated:
		if key != wire.SASLHandshake && (s.expired.Load() || !s.expires.IsZero() && now.After(s.expires)) {
			return s.fail(wire.None, "sent a request after the SASL session of %s expired", quote(s.Principal()))
		}
	case awaitHandshake:
		if key != wire.SASLHandshake && key != wire.ApiVersions {
			return s.fail(wire.None, "sent %s without authenticating, but the listener requires SASL; configure the client with one of %s", key, s.enabled())
		}
	case awaitRequest:
		if key != wire.SASLAuthenticate {
			return s.fail(wire.IllegalSASLState, "sent %s in the middle of SASL authentication", key)
		}
	default:
		return Result{Close: true}
	}
	return Result{}
}

func (s *Session) enabled() string { return strings.Join(s.server.Mechanisms, ", ") }

// Handshake handles an admitted SaslHandshake request. On an authenticated connection it starts
// re-authentication (KIP-368).
func (s *Session) Handshake(version int16, mechanism string, now time.Time) Result {
	if s.state == authenticated {
		if s.expires.IsZero() && !s.expired.Load() || now.Sub(s.lastReauth) < minReauthInterval {
			return Result{Code: wire.IllegalSASLState}
		}
		s.lastReauth = now
	}
	if !slices.Contains(s.server.Mechanisms, mechanism) {
		return s.fail(wire.UnsupportedSASLMechanism, "asked for the SASL mechanism %s, but the listener has %s; %s", quote(mechanism), s.enabled(), howToEnable(mechanism))
	}
	if s.state == authenticated && mechanism != s.mechanism {
		s.exchange = nil // Kafka accepts the handshake and closes the connection at the next message
	} else {
		s.mechanism, s.exchange = mechanism, s.server.newExchange(mechanism)
	}
	s.state = awaitRequest
	if version == 0 {
		s.state = awaitRaw
	}
	return Result{}
}

func howToEnable(mechanism string) string {
	switch mechanism {
	case Plain, ScramSHA256, ScramSHA512, OAuthBearer:
		// The options User and OAuthBearer enable no mechanism if this config is set.
		return "set the client's sasl.mechanism, or list this one in the broker config sasl.enabled.mechanisms"
	case "GSSAPI":
		return "Kerberos is not supported, so set the client's sasl.mechanism"
	}
	return "set the client's sasl.mechanism"
}

// Authenticate handles one SASL message of the client.
func (s *Session) Authenticate(message []byte, now time.Time) Result {
	if s.state != awaitRequest && s.state != awaitRaw {
		return Result{Code: wire.IllegalSASLState, Message: "SaslAuthenticate request received after successful authentication"}
	}
	if s.exchange == nil {
		return s.fail(wire.None, "failed SASL re-authentication: the mechanism changed from %s", s.mechanism)
	}
	st := s.exchange(string(message), now)
	if st.identity != nil && s.Principal() != "" && st.identity.principal != s.Principal() {
		st = step{
			message: fmt.Sprintf("Cannot change principals during re-authentication from %.200s: %.200s",
				strings.Replace(s.Principal(), ":", ".", 1), strings.Replace(st.identity.principal, ":", ".", 1)),
			diagnosis: "the principal changed to " + quote(st.identity.principal),
		}
	}
	r := Result{Reply: st.reply, Message: st.message}
	if st.diagnosis != "" {
		r.Diagnosis = "failed SASL " + s.mechanism + " authentication: " + st.diagnosis
	}
	switch {
	case st.disconnect:
		s.state, r.Close = failed, true
	case st.message != "":
		s.state, r.Code, r.Close = failed, wire.SASLAuthenticationFailed, true
	case st.identity != nil:
		r.Lifetime = s.begin(*st.identity, now)
	}
	return r
}

// begin starts an authenticated session and returns its lifetime.
func (s *Session) begin(id identity, now time.Time) time.Duration {
	s.state, s.identity, s.exchange, s.expires = authenticated, id, nil, time.Time{}
	s.expired.Store(!id.expires.IsZero() && !id.expires.After(now))
	lifetime := s.server.MaxLifetime[s.mechanism]
	if left := id.expires.Sub(now); !id.expires.IsZero() && (lifetime == 0 || left < lifetime) {
		lifetime = min(max(left, time.Millisecond), longest)
	}
	if lifetime > 0 {
		s.expires = now.Add(lifetime)
	}
	return lifetime
}
