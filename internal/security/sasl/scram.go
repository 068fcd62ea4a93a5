package sasl

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"fmt"
	"strings"
	"time"
)

// scramExchange implements RFC 5802 as Kafka does. It cannot use a library's conversation, because
// Kafka ignores the channel binding, and its check of the nonce depends on the release.
type scramExchange struct {
	server *Server
	name   string
	hash   Hash

	// The first message sets these.
	nonce      string
	signed     string // the first two messages, which the proof covers
	credential Credential
	identity   identity
}

func (e *scramExchange) step(message string, now time.Time) step {
	fields := strings.SplitN(message, ",", maxFields+1)
	switch {
	case len(fields) < 3 || len(fields) > maxFields:
		return e.fail(malformed)
	case e.nonce == "":
		return e.first(fields, now)
	}
	return e.final(fields)
}

// first handles "n,[a=ID],[m=...,]n=USER,r=NONCE[,KEY=VALUE...]".
func (e *scramExchange) first(fields []string, now time.Time) step {
	authzID, problem := parseHeader(fields[0], fields[1])
	if problem != "" {
		return e.fail(problem)
	}
	if fields = fields[2:]; strings.HasPrefix(fields[0], "m=") {
		fields = fields[1:] // Kafka omits it from the signed text, so the proof will fail
	}
	if len(fields) < 2 {
		return e.fail(malformed)
	}
	name, hasName := strings.CutPrefix(fields[0], "n=")
	nonce, hasNonce := strings.CutPrefix(fields[1], "r=")
	if hasName && !isSASLName(name) {
		return e.fail(`Kafka's SCRAM accepts only ASCII user names, with "," sent as =2C and "=" as =3D`)
	}
	if !hasName || !hasNonce || !only(nonce, isVisible) {
		return e.fail(malformed)
	}
	extensions, ok := scramExtensions(fields[2:])
	if !ok {
		return e.fail("an extension's name must consist of ASCII letters, and its value must be ASCII and not empty")
	}
	user := strings.NewReplacer("=2C", ",", "=3D", "=").Replace(name)
	if problem := e.lookup(user, strings.EqualFold(extensions["tokenauth"], "true"), now); problem != "" {
		return e.fail(problem)
	}
	if authzID != "" && authzID != user {
		return e.fail(otherIdentity)
	}
	e.nonce = nonce + rand.Text()
	reply := fmt.Sprintf("r=%s,s=%s,i=%d", e.nonce, base64.StdEncoding.EncodeToString(e.credential.Salt), e.credential.Iterations)
	signed := fields[:2:2]
	for _, field := range fields[2:] { // Kafka signs each extension once, with its last value
		key, _, _ := strings.Cut(field, "=")
		if value, ok := extensions[key]; ok {
			signed = append(signed, key+"="+value)
			delete(extensions, key)
		}
	}
	e.signed = strings.Join(append(signed, reply), ",")
	return step{reply: []byte(reply)}
}

func scramExtensions(fields []string) (extensions map[string]string, ok bool) {
	extensions = map[string]string{}
	for _, field := range fields {
		key, value, _ := strings.Cut(field, "=")
		if !only(key, isLetter) || !only(value, isASCII) {
			return nil, false
		}
		extensions[key] = value
	}
	return extensions, true
}

// final handles "c=BINDING,r=NONCE[,KEY=VALUE...],p=PROOF". Kafka omits the extensions from the
// signed text.
func (e *scramExchange) final(fields []string) step {
	binding, hasBinding := base64Field(fields[0], "c=")
	nonce, hasNonce := strings.CutPrefix(fields[1], "r=")
	_, hasExtensions := scramExtensions(fields[2 : len(fields)-1])
	proof, hasProof := base64Field(fields[len(fields)-1], "p=")
	if !hasBinding || !hasNonce || !only(nonce, isVisible) || !hasExtensions || !hasProof || len(proof) != len(e.credential.StoredKey) {
		return e.fail(malformed)
	}
	if problem := e.checkNonce(nonce); problem != "" {
		return e.fail(problem)
	}
	signed := e.signed + ",c=" + base64.StdEncoding.EncodeToString(binding) + ",r=" + nonce
	subtle.XORBytes(proof, proof, e.hash.mac(e.credential.StoredKey, signed))
	if !hmac.Equal(e.hash.sum(proof), e.credential.StoredKey) {
		return e.fail(wrongPassword(e.credential.User))
	}
	reply := "v=" + base64.StdEncoding.EncodeToString(e.hash.mac(e.credential.ServerKey, signed))
	return step{reply: []byte(reply), identity: &e.identity}
}

// checkNonce returns a diagnosis if the release rejects the final nonce. Kafka began to check it in
// 3.7.2, 3.8.1 and 3.9.0 (CVE-2024-56128), and allowed a prefix until 4.0.
func (e *scramExchange) checkNonce(nonce string) string {
	switch r := e.server.Release; {
	case nonce == e.nonce || r.Before(3, 7):
		return ""
	case !strings.HasSuffix(nonce, e.nonce):
		return "the nonce differs from the broker's"
	case r.Before(4, 0):
		return ""
	}
	return `the nonce differs from the broker's; librdkafka before 2.6.1 has this defect, and Kafka 4 rejects it too: update the client, use PLAIN, or choose Kafka 3 with fakekafka.Version("3.9") (flag -kafka-version)`
}

func base64Field(field, prefix string) (value []byte, ok bool) {
	text, ok := strings.CutPrefix(field, prefix)
	value, err := base64.StdEncoding.DecodeString(text)
	return value, ok && err == nil && !strings.ContainsAny(text, "\r\n")
}

func (e *scramExchange) fail(diagnosis string) step {
	return step{message: invalidCredentials(e.name), diagnosis: diagnosis}
}

func invalidCredentials(mechanism string) string {
	return "Authentication failed during authentication due to invalid credentials with SASL mechanism " + mechanism
}

// lookup sets the credential and the identity, or returns a diagnosis.
func (e *scramExchange) lookup(user string, byToken bool, now time.Time) string {
	e.identity = identity{principal: "User:" + user, byToken: byToken}
	get := e.server.Users.entry(user, e.hash).get
	if byToken {
		t, ok := e.server.Tokens.find(user)
		if !ok {
			return "the delegation token is unknown"
		}
		left := t.Expires - e.server.TokenClock()
		if left <= 0 {
			return "the delegation token has expired"
		}
		get, e.identity.principal, e.identity.expires = t.credentials[e.hash], t.Owner, now.Add(Millis(left))
	}
	if get == nil {
		return unknownUser
	}
	var err error
	if e.credential, err = get(); err != nil {
		return "the credential cannot be derived: " + err.Error()
	}
	return ""
}
