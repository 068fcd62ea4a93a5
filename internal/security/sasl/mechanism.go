package sasl

import (
	"crypto/subtle"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/release"
)

// The supported mechanisms.
const (
	Plain       = "PLAIN"
	ScramSHA256 = "SCRAM-SHA-256"
	ScramSHA512 = "SCRAM-SHA-512"
	OAuthBearer = "OAUTHBEARER"
)

// Server is the SASL configuration of one listener. It must not change once it has sessions.
type Server struct {
	Listener    string
	Mechanisms  []string
	MaxLifetime map[string]time.Duration // connections.max.reauth.ms by mechanism; 0: no limit
	Users       *Users
	Tokens      *Tokens      // nil: delegation tokens are disabled
	TokenClock  func() int64 // Unix milliseconds on the clock that delegation tokens expire by
	Validate    Validator    // of OAUTHBEARER tokens; nil: JWT
	JWT         UnsecuredJWT
	Release     *release.Release // whose validation applies; nil: the default release
}

// identity is the result of a successful exchange.
type identity struct {
	principal string
	byToken   bool
	expires   time.Time // of the credential; zero: never
}

// step is a mechanism's reaction to one client message.
type step struct {
	reply      []byte
	identity   *identity // set when the exchange succeeded
	message    string    // set when it failed: the error message for the client
	disconnect bool      // it failed, and the client gets no response
	diagnosis  string    // the cause, for the log only
}

// exchange handles the client's messages of one authentication.
type exchange func(message string, now time.Time) step

func (s *Server) newExchange(mechanism string) exchange {
	switch mechanism {
	case ScramSHA256:
		return (&scramExchange{server: s, name: mechanism, hash: SHA256}).step
	case ScramSHA512:
		return (&scramExchange{server: s, name: mechanism, hash: SHA512}).step
	case OAuthBearer:
		return (&oauthExchange{server: s}).step
	}
	return s.plain
}

const (
	malformed     = "the message is malformed"
	otherIdentity = "the authorization ID differs from the user name"
)

// plain implements RFC 4616.
func (s *Server) plain(message string, _ time.Time) step {
	fail := func(diagnosis string) step {
		return step{message: "Authentication failed: Invalid username or password", diagnosis: diagnosis}
	}
	parts := strings.SplitN(message, "\x00", 4)
	if len(parts) != 3 {
		return fail(malformed)
	}
	authzID, user, password := parts[0], parts[1], parts[2]
	switch want := s.Users.password(s.Listener, user); {
	case want == "":
		return fail(unknownUser)
	case subtle.ConstantTimeCompare([]byte(want), []byte(password)) != 1:
		return fail(wrongPassword(user))
	case authzID != "" && authzID != user:
		return fail(otherIdentity)
	}
	return step{identity: &identity{principal: "User:" + user}}
}

// unknownUser omits the name, which is the password if the client's two settings are swapped.
const unknownUser = "the user is unknown, revoked or has no credential for this mechanism"

func wrongPassword(user string) string { return fmt.Sprintf("wrong password for user %s", quote(user)) }

// quote shortens and quotes text that a client chose.
func quote(s string) string {
	const limit = 200
	if len(s) > limit {
		return strconv.Quote(s[:limit]) + "…"
	}
	return strconv.Quote(s)
}
