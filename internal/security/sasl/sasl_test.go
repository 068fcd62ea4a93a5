package sasl

import (
	"encoding/base64"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/xdg-go/scram"

	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

var epoch = time.Unix(1000, 0)

func newServer() *Server {
	s := &Server{
		Listener: "A", Mechanisms: []string{Plain, ScramSHA256, ScramSHA512, OAuthBearer},
		Users: new(Users),
	}
	s.Users.SetPassword("alice", "s3cret")
	s.Users.SetPassword("b,=ob", "hunter2")
	return s
}

func login(t *testing.T, s *Session, mechanism, message string, now time.Time) Result {
	t.Helper()
	require.Zero(t, s.Admit(wire.SASLHandshake, now))
	require.Zero(t, s.Handshake(1, mechanism, now))
	require.Zero(t, s.Admit(wire.SASLAuthenticate, now))
	return s.Authenticate([]byte(message), now)
}

func scramLogin(t *testing.T, s *Session, h Hash, user, password string) Result {
	t.Helper()
	client, err := scram.HashGeneratorFcn(h.generator()).NewClient(user, password, "")
	require.NoError(t, err)
	c := client.NewConversation()
	message, err := c.Step("")
	require.NoError(t, err)
	r := login(t, s, map[Hash]string{SHA256: ScramSHA256, SHA512: ScramSHA512}[h], message, epoch)
	for !r.Close {
		message, err = c.Step(string(r.Reply))
		require.NoError(t, err)
		if c.Valid() {
			break
		}
		require.Empty(t, s.Principal())
		r = s.Authenticate([]byte(message), epoch)
	}
	return r
}

func bearer(header, claims string) string {
	encode := base64.RawURLEncoding.EncodeToString
	return "n,,\x01auth=Bearer " + encode([]byte(header)) + "." + encode([]byte(claims)) + ".\x01\x01"
}

func TestPlain(t *testing.T) {
	server := newServer()
	server.Users.SetPlain("A", "here", "x")
	server.Users.SetPlain("B", "elsewhere", "x")
	for message, principal := range map[string]string{
		"\x00alice\x00s3cret": "User:alice", "alice\x00alice\x00s3cret": "User:alice", "\x00here\x00x": "User:here",
		"root\x00alice\x00s3cret": "", "\x00alice\x00s3cret!": "", "\x00s3cret\x00alice": "", "\x00nobody\x00": "",
		"\x00alice\x00s3cret\x00": "", "\x00elsewhere\x00x": "", "": "",
	} {
		s := server.NewSession()
		r := login(t, s, Plain, message, epoch)
		require.Equal(t, principal, s.Principal(), "%q", message)
		require.Equal(t, principal == "", r.Code == wire.SASLAuthenticationFailed)
		require.Equal(t, principal == "", s.Admit(wire.Metadata, epoch).Close)
		require.NotContains(t, r.Diagnosis+r.Message, "s3cret")
	}
}

func TestSCRAM(t *testing.T) {
	server := newServer()
	for _, h := range []Hash{SHA256, SHA512} {
		s := server.NewSession()
		require.Zero(t, scramLogin(t, s, h, "b,=ob", "hunter2").Code)
		require.Equal(t, "User:b,=ob", s.Principal())
		require.Contains(t, scramLogin(t, server.NewSession(), h, "alice", "no").Diagnosis, `wrong password for user "alice"`)
		require.Contains(t, scramLogin(t, server.NewSession(), h, "carol", "no").Diagnosis, "unknown")
	}
	require.Contains(t, login(t, server.NewSession(), ScramSHA256, "n,,n=alice,r=x,tokenauth=true", epoch).Diagnosis, "token is unknown")
	require.Contains(t, login(t, server.NewSession(), ScramSHA256, "n,a=root,n=alice,r=x", epoch).Diagnosis, "authorization ID")
}

func TestExportedCredentialsAuthenticate(t *testing.T) {
	from, to := newServer(), newServer()
	c, err := fromPassword("carol", SHA256, "pw")()
	require.NoError(t, err)
	from.Users.Put(c)
	require.Equal(t, []Credential{c}, from.Users.Export())
	to.Users.Put(from.Users.Export()...)
	require.False(t, scramLogin(t, to.NewSession(), SHA256, "carol", "pw").Close)
	require.True(t, scramLogin(t, to.NewSession(), SHA512, "carol", "pw").Close)
}

func TestOAuthBearer(t *testing.T) {
	const none = `{"alg":"none"}`
	server := newServer()
	s := server.NewSession()
	require.Equal(t, Result{Lifetime: 1500 * time.Millisecond}, login(t, s, OAuthBearer, bearer(none, `{"sub":"svc","exp":1001.5}`), epoch))
	require.Equal(t, "User:svc", s.Principal())
	for want, message := range map[string]string{
		"has expired":   bearer(none, `{"sub":"svc","exp":1000}`),
		"are required":  bearer(none, `{"sub":"svc"}`),
		"iat is after":  bearer(none, `{"sub":"svc","exp":2000,"iat":3000}`),
		"only unsigned": bearer(`{"alg":"RS256"}`, `{"sub":"svc","exp":2000}`),
		"not a JWT":     bearer(none, `{`),
	} {
		s := server.NewSession()
		r := login(t, s, OAuthBearer, message, epoch)
		require.Contains(t, r.Diagnosis, want)
		require.Equal(t, invalidToken, string(r.Reply))
		require.Equal(t, Result{Code: wire.SASLAuthenticationFailed, Message: invalidToken, Close: true}, s.Authenticate([]byte{1}, epoch))
	}
	server.Validate = func(token string, extensions map[string]string) (string, time.Time, error) {
		return "", time.Time{}, fmt.Errorf("bad %s %v", token, extensions)
	}
	require.Contains(t, login(t, server.NewSession(), OAuthBearer, "n,,\x01auth=Bearer s3cret\x01k=v\x01\x01", epoch).Diagnosis, "bad [token] map[k:v]")
}

func TestOnlySASLIsAdmittedBeforeAuthentication(t *testing.T) {
	server := newServer()
	for _, key := range wire.Keys() {
		require.Equal(t, key != wire.ApiVersions && key != wire.SASLHandshake, server.NewSession().Admit(key, epoch).Close, key)
		s := server.NewSession()
		s.Handshake(1, Plain, epoch)
		require.Equal(t, key != wire.SASLAuthenticate, s.Admit(key, epoch).Close, key)
	}
	require.Equal(t, wire.UnsupportedSASLMechanism, server.NewSession().Handshake(1, "GSSAPI", epoch).Code)
}

func TestReauthentication(t *testing.T) {
	const alice = "\x00alice\x00s3cret"
	server := newServer()
	server.MaxLifetime = map[string]time.Duration{Plain: time.Minute}
	late := epoch.Add(61 * time.Second)
	session := func() *Session {
		s := server.NewSession()
		require.Equal(t, time.Minute, login(t, s, Plain, alice, epoch).Lifetime)
		return s
	}
	require.False(t, session().Admit(wire.Fetch, epoch.Add(time.Minute)).Close)
	require.True(t, session().Admit(wire.Fetch, late).Close)
	require.Contains(t, login(t, session(), Plain, "\x00b,=ob\x00hunter2", late).Diagnosis, "principal changed")
	require.Contains(t, login(t, session(), ScramSHA256, "n,,n=alice,r=x", late).Diagnosis, "mechanism changed")

	s := session()
	require.Zero(t, login(t, s, Plain, alice, late).Code)
	require.Equal(t, Result{Code: wire.IllegalSASLState}, s.Handshake(1, Plain, late))
	require.False(t, s.Admit(wire.Fetch, late).Close)
	s.Expire()
	require.True(t, s.Admit(wire.Fetch, late).Close)
}

func TestTokens(t *testing.T) {
	s := NewTokens("key", 700, 100)
	token := s.Create(Token{ID: "id", Owner: "User:a", Renewers: []string{"User:r"}}, -1, 1000)
	require.Equal(t, []int64{1000, 1100, 1700}, []int64{token.Issued, token.Expires, token.Last})
	restored := NewTokens("key", 700, 100)
	restored.Put(s.Export()...)
	mac := s.HMAC("id")
	result := func(at int64, code wire.Code) string { return fmt.Sprint(at, " ", code) }
	require.Equal(t, result(1150, wire.None), result(restored.Renew(mac, "User:r", 5000, 1050)))
	require.Equal(t, result(0, wire.DelegationTokenOwnerMismatch), result(s.Renew(mac, "User:x", 1, 1050)))
	require.Equal(t, result(1700, wire.None), result(s.Expire(mac, "User:a", math.MaxInt64, 1050)))
	require.Equal(t, result(0, wire.DelegationTokenExpired), result(s.Renew(mac, "User:a", 1, 1701)))
	require.Equal(t, result(1701, wire.None), result(s.Expire(mac, "User:a", -1, 1701)))
	require.Equal(t, result(0, wire.DelegationTokenNotFound), result(s.Renew(mac, "User:a", 1, 1701)))
}

// FuzzSession checks that a client gets in only with the password or an unsigned JWT.
func FuzzSession(f *testing.F) {
	f.Add(uint8(0), "\x00alice\x00s3cret", "")
	f.Add(uint8(1), "n,,n=alice,r=abc", "c=biws,r=abc,p=AAAA")
	f.Add(uint8(2), "n,a=alice,n=alice,r=abc,tokenauth=true", "")
	f.Add(uint8(3), bearer(`{"alg":"none"}`, `{"sub":"a","exp":1e99}`), "\x01")
	server := newServer()
	f.Fuzz(func(t *testing.T, m uint8, first, second string) {
		s, mechanism := server.NewSession(), server.Mechanisms[m%4]
		for _, r := range []Result{login(t, s, mechanism, first, epoch), s.Authenticate([]byte(second), epoch)} {
			require.Less(t, len(r.Diagnosis), 2000)
			require.GreaterOrEqual(t, r.Lifetime, time.Duration(0))
		}
		if !s.Admit(wire.Metadata, epoch).Close && mechanism != OAuthBearer {
			require.Regexp(t, "\x00(s3cret|hunter2)$", first)
		}
	})
}

func TestOwnTokensAreAccepted(t *testing.T) {
	old, err := release.Find("3.6")
	require.NoError(t, err)
	server := newServer()
	server.JWT, err = ConfigureJWT(map[string]string{"unsecuredValidatorPrincipalClaimName": "azp", "unsecuredValidatorRequiredScope": "a b"})
	require.NoError(t, err)
	for _, server.Release = range []*release.Release{nil, old} {
		const user = "???>>>~~~ zoë 😀"
		s := server.NewSession()
		login(t, s, OAuthBearer, "n,,\x01auth=Bearer "+server.JWT.NewToken(user, epoch.Add(time.Hour))+"\x01\x01", epoch)
		require.Equal(t, "User:"+user, s.Principal())
	}
}

// Kafka parses the message before any validator runs, so its rules apply to the user's too.
func TestValidatorSeesOnlyWellFormedMessages(t *testing.T) {
	server := newServer()
	server.Validate = func(string, map[string]string) (string, time.Time, error) { return "a", epoch.AddDate(1000, 0, 0), nil }
	for rest, want := range map[string]string{
		"s3cret+/==":               "",
		"s3cret\n":                 "a character that Kafka rejects",
		"user:s3cret":              "a character that Kafka rejects",
		"s3cret\x01my_key=x":       "extension's name",
		"s3cret\x01key=":           "extension's value",
		"s3cret\x01key=s3cret\x00": "extension's value",
	} {
		s := server.NewSession()
		r := login(t, s, OAuthBearer, "n,,\x01auth=Bearer "+rest+"\x01\x01", epoch)
		require.Equal(t, want == "", s.Principal() == "User:a", rest)
		require.Contains(t, r.Diagnosis, want)
		require.NotContains(t, r.Diagnosis, "s3cret")
	}
}
