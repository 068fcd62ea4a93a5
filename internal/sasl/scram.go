package sasl

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/xdg-go/scram"
)

// maxSCRAMFields bounds the attributes of a message. Clients send at most five.
const maxSCRAMFields = 64

// scramExchange adds Kafka's delegation token extension to the library's RFC 5802 conversation.
type scramExchange struct {
	server *Server
	name   string
	hash   Hash

	conversation *scram.ServerConversation
	nonce        string // the attribute "r=..." of the server's first message
	identity     identity
}

// lookupError is a diagnosis. Other errors of the library may quote the client's proof.
type lookupError string

func (e lookupError) Error() string { return string(e) }

func (e *scramExchange) step(message string, now time.Time) step {
	fields := strings.SplitN(message, ",", maxSCRAMFields+1)
	if len(fields) < 3 || len(fields) > maxSCRAMFields {
		return e.fail(malformed)
	}
	if e.conversation == nil {
		e.identity.byToken = slices.ContainsFunc(fields, func(f string) bool { return strings.EqualFold(f, "tokenauth=true") })
		server, err := e.hash.generator().NewServer(func(user string) (scram.StoredCredentials, error) { return e.lookup(user, now) })
		if err != nil {
			return e.fail(err.Error())
		}
		e.conversation = server.NewConversation()
	} else if fields[1] != e.nonce {
		return e.fail("the nonce differs from the broker's; librdkafka before 2.6.1 has this defect, and Kafka 4 rejects it too: update the client or use PLAIN")
	}
	c := e.conversation
	reply, err := c.Step(message)
	var lookup lookupError
	switch {
	case errors.As(err, &lookup):
		return e.fail(string(lookup))
	case reply == scram.ErrInvalidProof:
		return e.fail(wrongPassword(c.Username()))
	case err != nil:
		return e.fail(malformed)
	case c.AuthzID() != "" && c.AuthzID() != c.Username():
		return e.fail(otherIdentity)
	case c.Valid():
		return step{reply: []byte(reply), identity: &e.identity}
	}
	e.nonce, _, _ = strings.Cut(reply, ",")
	return step{reply: []byte(reply)}
}

func (e *scramExchange) fail(diagnosis string) step {
	return step{message: invalidCredentials(e.name), diagnosis: diagnosis}
}

func invalidCredentials(mechanism string) string {
	return "Authentication failed during authentication due to invalid credentials with SASL mechanism " + mechanism
}

func (e *scramExchange) lookup(user string, now time.Time) (none scram.StoredCredentials, err error) {
	e.identity.principal = "User:" + user
	get := e.server.Users.entry(user, e.hash).get
	if e.identity.byToken {
		t, ok := e.server.Tokens.find(user)
		if !ok {
			return none, lookupError("the delegation token is unknown")
		}
		left := t.Expires - e.server.TokenClock()
		if left <= 0 {
			return none, lookupError("the delegation token has expired")
		}
		get, e.identity.principal, e.identity.expires = t.credentials[e.hash], t.Owner, now.Add(Millis(left))
	}
	if get == nil {
		return none, lookupError(unknownUser)
	}
	c, err := get()
	factors := scram.KeyFactors{Salt: string(c.Salt), Iters: int(c.Iterations)}
	return scram.StoredCredentials{KeyFactors: factors, StoredKey: c.StoredKey, ServerKey: c.ServerKey}, err
}
