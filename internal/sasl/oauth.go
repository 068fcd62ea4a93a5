package sasl

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"
	"time"
)

// Validator checks a bearer token and returns its user and its expiry, which may be zero.
type Validator func(token string, extensions map[string]string) (user string, expires time.Time, err error)

const (
	invalidToken  = `{"status":"invalid_token"}`
	maxExtensions = 64
)

// oauthExchange implements RFC 7628. A rejected token gets an error as a challenge, and the
// exchange fails when the client has acknowledged that.
type oauthExchange struct {
	validate Validator
	rejected bool
}

func (e *oauthExchange) step(message string, now time.Time) step {
	if e.rejected {
		return step{message: invalidToken}
	}
	authzID, token, extensions, ok := parseBearer(message)
	if !ok {
		return step{message: invalidCredentials(OAuthBearer), diagnosis: malformed}
	}
	user, expires, err := e.validate(token, extensions)
	switch {
	case err != nil:
		return e.reject("the validator rejected the token: " + quote(strings.ReplaceAll(err.Error(), token, "[token]")))
	case user == "":
		return e.reject("the validator returned no user")
	case !expires.IsZero() && !expires.After(now):
		return e.reject("the token of user " + quote(user) + " has expired")
	case authzID != "" && authzID != user:
		return step{message: invalidCredentials(OAuthBearer), diagnosis: otherIdentity}
	}
	return step{identity: &identity{principal: "User:" + user, expires: expires}}
}

func (e *oauthExchange) reject(diagnosis string) step {
	e.rejected = true
	return step{reply: []byte(invalidToken), diagnosis: diagnosis}
}

// parseBearer parses "n,[a=ID],^Aauth=Bearer TOKEN^A[key=value^A...]^A".
func parseBearer(message string) (authzID, token string, extensions map[string]string, ok bool) {
	message, hasFlag := strings.CutPrefix(message, "n,")
	message, hasEnd := strings.CutSuffix(message, "\x01\x01")
	header, pairs, hasPairs := strings.Cut(message, ",\x01")
	authzID, hasID := strings.CutPrefix(header, "a=")
	if !hasFlag || !hasEnd || !hasPairs || header != "" && !hasID {
		return "", "", nil, false
	}
	extensions = map[string]string{}
	for pair := range strings.SplitSeq(pairs, "\x01") {
		key, value, ok := strings.Cut(pair, "=")
		if !ok || key == "" || len(extensions) > maxExtensions {
			return "", "", nil, false
		}
		extensions[key] = value
	}
	scheme, token, _ := strings.Cut(extensions["auth"], " ")
	token = strings.TrimSpace(token)
	delete(extensions, "auth")
	authzID = strings.NewReplacer("=2C", ",", "=3D", "=").Replace(authzID)
	return authzID, token, extensions, strings.EqualFold(scheme, "bearer") && token != ""
}

// UnsecuredJWT is Kafka's default validator. It accepts an unsigned JWT with the claims sub and exp.
func UnsecuredJWT(token string, _ map[string]string) (user string, expires time.Time, err error) {
	var header struct{ Alg string }
	var claims struct {
		Sub      string
		Exp, Iat float64
	}
	parts := strings.SplitN(strings.TrimSuffix(token, "."), ".", 3)
	switch {
	case len(parts) < 2 || !decodeJWTPart(parts[0], &header) || !decodeJWTPart(parts[1], &claims):
		return "", time.Time{}, errors.New("not a JWT")
	case header.Alg != "none" || len(parts) > 2:
		return "", time.Time{}, errors.New("the default validator accepts only unsigned JWTs; pass a validator to fakekafka.OAuthBearer")
	case strings.TrimSpace(claims.Sub) == "" || claims.Exp <= 0:
		return "", time.Time{}, errors.New("the claims sub and exp are required")
	case claims.Iat > claims.Exp:
		return "", time.Time{}, errors.New("the claim iat is after exp")
	}
	return claims.Sub, time.UnixMilli(int64(min(claims.Exp, 1e12) * 1000)), nil
}

// NewUnsecuredJWT returns a token that UnsecuredJWT accepts.
func NewUnsecuredJWT(user string, expires time.Time) string {
	claims, _ := json.Marshal(map[string]any{"sub": user, "exp": expires.Unix()}) // cannot fail
	encode := base64.RawURLEncoding.EncodeToString
	return encode([]byte(`{"alg":"none"}`)) + "." + encode(claims) + "."
}

func decodeJWTPart(part string, into any) bool {
	data, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(part, "="))
	return err == nil && json.Unmarshal(data, into) == nil
}
