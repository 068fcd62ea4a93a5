package sasl

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"time"
)

// Validator checks a bearer token and returns its user and its expiry, which may be zero.
type Validator func(token string, extensions map[string]string) (user string, expires time.Time, err error)

const invalidToken = `{"status":"invalid_token"}`

// oauthExchange implements RFC 7628. A rejected token gets an error as a challenge, and the
// exchange fails when the client has acknowledged that.
type oauthExchange struct {
	server    *Server
	challenge string // set after a rejection
}

func (e *oauthExchange) step(message string, now time.Time) step {
	if e.challenge != "" {
		return step{message: e.challenge}
	}
	fail := func(diagnosis string) step {
		return step{message: invalidCredentials(OAuthBearer), diagnosis: diagnosis}
	}
	authzID, extensions, problem := parseBearer(message)
	if problem != "" {
		return fail(problem)
	}
	scheme, token, _ := strings.Cut(extensions["auth"], " ")
	token = strings.TrimLeft(token, " ")
	delete(extensions, "auth")
	if !only(scheme, isLetter) || token == "" {
		return fail(`the message has no "auth=Bearer TOKEN"`)
	}
	if problem := e.checkToken(token); problem != "" {
		return fail(problem)
	}
	if !strings.EqualFold(scheme, "bearer") {
		return step{disconnect: true, diagnosis: `the message has no "auth=Bearer TOKEN"`}
	}
	user, expires, rejection := e.validate(token, extensions, now)
	switch {
	case rejection != nil:
		return *rejection
	case authzID != "" && authzID != user:
		return fail(otherIdentity)
	}
	id := &identity{principal: "User:" + user, expires: expires}
	if e.server.Validate != nil || e.server.MaxLifetime[OAuthBearer] > 0 || expires.Sub(now) < math.MaxInt64 {
		return step{identity: id}
	}
	// Kafka counts the lifetime in nanoseconds. If that overflows, it closes the connection. Before
	// 4.2 the number wraps around, and the session may have expired already.
	const tooLate = "the token expires in more than 292 years; the claim exp counts seconds"
	if e.server.Release.Before(4, 2) {
		id.expires = now
		return step{identity: id, diagnosis: tooLate}
	}
	return step{disconnect: true, diagnosis: tooLate}
}

// checkToken returns a diagnosis if Kafka rejects the token's characters before any validator runs.
func (e *oauthExchange) checkToken(token string) string {
	symbols, padding := "-_.~+/", "="
	if e.server.Release.Before(3, 7) { // KAFKA-15878 is in 3.9 and not in 3.6
		symbols, padding = "-_.", ""
	}
	if only(strings.TrimRight(token, padding), func(c byte) bool { return isLetter(c) || isDigit(c) || strings.IndexByte(symbols, c) >= 0 }) {
		return ""
	}
	return fmt.Sprintf("the token has a character that Kafka rejects, such as a space or a line break; it allows letters, digits and %q", symbols)
}

func (e *oauthExchange) validate(token string, extensions map[string]string, now time.Time) (user string, expires time.Time, rejection *step) {
	var err error
	if e.server.Validate == nil {
		user, expires, err = e.server.JWT.validate(token, now, e.server.Release)
	} else if user, expires, err = e.server.Validate(token, extensions); err == nil && !expires.IsZero() && !expires.After(now) {
		return "", expires, e.reject(invalidToken, "the token of user "+quote(user)+" has expired")
	}
	var missing scopeError
	var fatal disconnectError
	switch {
	case errors.As(err, &fatal):
		rejection = &step{disconnect: true, diagnosis: string(fatal)}
	case errors.As(err, &missing):
		rejection = e.reject(fmt.Sprintf(`{"status":"insufficient_scope", "scope":"[%s]"}`, strings.Join(missing, ", ")), err.Error())
	case err != nil:
		rejection = e.reject(invalidToken, "the validator rejected the token: "+quote(strings.ReplaceAll(err.Error(), token, "[token]")))
	case user == "":
		rejection = e.reject(invalidToken, "the validator returned no user")
	}
	return user, expires, rejection
}

func (e *oauthExchange) reject(challenge, diagnosis string) *step {
	e.challenge = challenge
	return &step{reply: []byte(challenge), diagnosis: diagnosis}
}

// parseBearer parses "n,[a=ID],^A[KEY=VALUE^A...]^A", or returns a diagnosis.
func parseBearer(message string) (authzID string, pairs map[string]string, problem string) {
	message, hasEnd := strings.CutSuffix(message, "\x01\x01")
	header, body, hasBody := strings.Cut(message, ",\x01")
	flag, field, hasField := strings.Cut(header, ",")
	if !hasEnd || !hasBody || !hasField || strings.Count(body, "\x01") >= maxFields {
		return "", nil, malformed
	}
	if authzID, problem = parseHeader(flag, field); problem != "" {
		return "", nil, problem
	}
	pairs = map[string]string{}
	for pair := range strings.SplitSeq(body, "\x01") {
		key, value, _ := strings.Cut(pair, "=")
		switch {
		case !only(key, isLetter):
			return "", nil, `an extension's name must consist of ASCII letters, without digits, "_" or "-"`
		case key != "auth" && !only(value, func(c byte) bool { return isVisible(c) || strings.IndexByte(" \t\r\n", c) >= 0 }):
			return "", nil, "an extension's value must be printable ASCII and not empty"
		}
		pairs[key] = value
	}
	return authzID, pairs, ""
}
