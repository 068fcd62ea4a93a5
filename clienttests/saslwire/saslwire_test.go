//go:build long || e2e

// Package saslwire compares SASL and delegation token exchanges with transcripts recorded from
// Apache Kafka. testdata/record.sh records them again.
package saslwire

import (
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"flag"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

var record = flag.String("record", "", "record from the Apache Kafka whose listeners CLIENT and STRICT have these `addresses`")

// start returns the addresses of the listeners CLIENT and STRICT of testdata/server.properties.
func start(t *testing.T, opts ...fakekafka.Option) (client, strict string) {
	if *record != "" {
		client, strict, _ = strings.Cut(*record, ",")
		return client, strict
	}
	properties, err := os.ReadFile("testdata/server.properties")
	require.NoError(t, err)
	opts = append(opts,
		fakekafka.Config("listeners", "CLIENT://127.0.0.1:0,STRICT://127.0.0.1:0"),
		fakekafka.Config("listener.security.protocol.map", "CLIENT:SASL_PLAINTEXT,STRICT:SASL_PLAINTEXT"),
		fakekafka.Config("connection.failed.authentication.delay.ms", "0"),
	)
	for line := range strings.Lines(strings.NewReplacer(`\u00eb`, "ë", `\u00e4`, "ä").Replace(string(properties))) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		opts = append(opts, fakekafka.Config(name, value))
	}
	listeners := fakekafka.Start(t, opts...).Listeners()
	return listeners[0].Bootstrap(), listeners[1].Bootstrap()
}

func compare(t *testing.T, golden, got string) {
	if *record != "" {
		require.NoError(t, os.WriteFile(golden, []byte(got), 0o644))
	}
	want, err := os.ReadFile(golden)
	require.NoError(t, err)
	require.Equal(t, string(want), got)
}

func TestMatchesKafka(t *testing.T) {
	s := &script{t: t}
	s.addr, _ = start(t)
	s.states()
	s.mechanisms()
	s.tokens()
	compare(t, "testdata/transcript.txt", s.out.String())
}

func user(name string) sasl.Mechanism {
	return plain.Auth{User: name, Pass: name + "-secret"}.AsMechanism()
}

func jwt(lifetime time.Duration) sasl.Mechanism {
	encode := base64.RawURLEncoding.EncodeToString
	claims := fmt.Appendf(nil, `{"sub":"alice","exp":%d}`, time.Now().Add(lifetime).Unix())
	return oauth.Auth{Token: encode([]byte(`{"alg":"none"}`)) + "." + encode(claims) + "."}.AsMechanism()
}

func (s *script) states() {
	s.connect("request before the handshake")
	s.ask(&kmsg.ApiVersionsRequest{})
	s.probe()
	s.connect("unknown mechanism")
	s.ask(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "GSSAPI"})
	s.probe()
	s.connect("request after the handshake")
	s.ask(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "PLAIN"})
	s.probe()
	s.probe()
	for _, password := range []string{"alice-secret", "wrong"} {
		s.connect("handshake v0 with " + password)
		s.ask(&kmsg.SASLHandshakeRequest{Mechanism: "PLAIN"})
		reply, open := s.roundTrip([]byte("\x00alice\x00" + password))
		s.log("reply %q, open %t", reply, open)
		s.probe()
	}
	s.logins("re-authentication", user("alice"), user("alice"))
	s.ask(&kmsg.SASLAuthenticateRequest{Version: 2})
	s.probe()
	s.logins("re-authentication as another user", user("alice"), user("bob"))
	s.logins("re-authentication with another mechanism", user("alice"), jwt(time.Hour))
}

func (s *script) mechanisms() {
	s.logins("PLAIN with a wrong password", plain.Auth{User: "alice", Pass: "wrong"}.AsMechanism())
	s.logins("OAUTHBEARER", jwt(2*time.Hour), jwt(3*time.Hour))
	s.logins("OAUTHBEARER with an expired token", jwt(-time.Hour))
	dave := scram.Auth{User: "dave", Pass: "dave-secret"}.AsSha256Mechanism()
	s.logins("SCRAM with an unknown user", dave)
	s.logins("creating a SCRAM credential", user("alice"))
	salted, err := pbkdf2.Key(sha256.New, "dave-secret", []byte("salt"), 4096, sha256.Size)
	require.NoError(s.t, err)
	s.change(&kmsg.AlterUserSCRAMCredentialsRequest{Upsertions: []kmsg.AlterUserSCRAMCredentialsRequestUpsertion{
		{Name: "dave", Mechanism: 1, Iterations: 4096, Salt: []byte("salt"), SaltedPassword: salted},
	}})
	s.logins("SCRAM, twice without a session lifetime", dave, dave)
	s.logins("SCRAM with a wrong password", scram.Auth{User: "dave", Pass: "wrong"}.AsSha256Mechanism())
	s.logins("PLAIN with a SCRAM credential", user("dave"))
}

func (s *script) tokens() {
	type renewers = []kmsg.CreateDelegationTokenRequestRenewer
	type owners = []kmsg.DescribeDelegationTokenRequestOwner
	const hour = 3_600_000
	create := func(req kmsg.CreateDelegationTokenRequest) *kmsg.CreateDelegationTokenResponse {
		req.Version = 3
		return s.change(&req).(*kmsg.CreateDelegationTokenResponse)
	}
	renew := func(mac []byte, ms int64) {
		s.change(&kmsg.RenewDelegationTokenRequest{Version: 2, HMAC: mac, RenewTimeMillis: ms})
	}
	expire := func(mac []byte, ms int64) {
		s.change(&kmsg.ExpireDelegationTokenRequest{Version: 2, HMAC: mac, ExpiryPeriodMillis: ms})
	}
	describe := func(of owners) { s.ask(&kmsg.DescribeDelegationTokenRequest{Version: 3, Owners: of}) }

	s.logins("token owner", user("alice"))
	create(kmsg.CreateDelegationTokenRequest{Renewers: renewers{{PrincipalType: "Group", PrincipalName: "g"}}})
	token := create(kmsg.CreateDelegationTokenRequest{MaxLifetimeMillis: -1, Renewers: renewers{{PrincipalType: "User", PrincipalName: "bob"}}})
	renew([]byte("unknown"), hour)
	renew(token.HMAC, 100*hour)
	expire(token.HMAC, 100*hour)
	expire(token.HMAC, 1000*hour)
	s.logins("token renewer", user("bob"))
	renew(token.HMAC, 2*hour)
	s.logins("neither owner nor renewer", user("carol"))
	renew(token.HMAC, hour)
	expire(token.HMAC, -1)
	describe(nil)
	describe(owners{})
	describe(owners{{PrincipalType: "User", PrincipalName: "bob"}})
	describe(owners{{PrincipalType: "User", PrincipalName: "carol"}})
	byToken := scram.Auth{User: token.TokenID, Pass: base64.StdEncoding.EncodeToString(token.HMAC), IsToken: true}.AsSha256Mechanism()
	s.logins("token login", byToken)
	create(kmsg.CreateDelegationTokenRequest{})
	renew(token.HMAC, hour)
	describe(nil)
	s.logins("token requester", user("alice"))
	other := create(kmsg.CreateDelegationTokenRequest{MaxLifetimeMillis: 3 * hour, OwnerPrincipalType: kmsg.StringPtr("User"), OwnerPrincipalName: kmsg.StringPtr("carol")})
	renew(other.HMAC, -1)
	expire(token.HMAC, -1)
	describe(owners{{PrincipalType: "User", PrincipalName: "alice"}})
	s.logins("login with a removed token", byToken)
}

// script sends requests on one connection at a time and writes the transcript.
type script struct {
	t    *testing.T
	addr string
	nc   net.Conn
	out  strings.Builder
}

func (s *script) log(format string, args ...any) { fmt.Fprintf(&s.out, "  "+format+"\n", args...) }

func (s *script) connect(title string) {
	nc, err := net.Dial("tcp", s.addr)
	require.NoError(s.t, err)
	s.t.Cleanup(func() { nc.Close() })
	require.NoError(s.t, nc.SetDeadline(time.Now().Add(time.Minute)))
	s.nc = nc
	fmt.Fprintln(&s.out, title)
}

func (s *script) roundTrip(frame []byte) (reply []byte, open bool) {
	_, err := s.nc.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...))
	if err == nil {
		reply, err = rawclient.ReadFrame(s.nc, nil)
	}
	require.NotErrorIs(s.t, err, os.ErrDeadlineExceeded)
	return reply, err == nil
}

// ask returns nil if the broker closed the connection.
func (s *script) ask(req kmsg.Request) kmsg.Response {
	frame, open := s.roundTrip(rawclient.Encode("saslwire", req, 1)[4:])
	if !open {
		s.log("%s: closed", kmsg.NameForKey(req.Key()))
		return nil
	}
	resp, err := rawclient.Decode(req, 1, frame)
	require.NoError(s.t, err)
	s.log("%s: %s", kmsg.NameForKey(req.Key()), summary(resp))
	return resp
}

// change is like ask, for a request that Kafka applies some time after the response.
func (s *script) change(req kmsg.Request) kmsg.Response {
	resp := s.ask(req)
	if *record != "" {
		time.Sleep(time.Second)
	}
	return resp
}

func (s *script) probe() { s.ask(&kmsg.ListGroupsRequest{}) }

// logins authenticates with each mechanism on one new connection, and then sends a request.
func (s *script) logins(title string, mechanisms ...sasl.Mechanism) {
	s.connect(title)
	defer s.probe()
	for _, m := range mechanisms {
		if resp, ok := s.ask(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: m.Name()}).(*kmsg.SASLHandshakeResponse); !ok || resp.ErrorCode != 0 {
			return
		}
		session, message, err := m.Authenticate(s.t.Context(), s.addr)
		require.NoError(s.t, err)
		for done := false; !done; {
			resp, ok := s.ask(&kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: message}).(*kmsg.SASLAuthenticateResponse)
			if !ok || resp.ErrorCode != 0 {
				return
			}
			if strings.HasPrefix(string(resp.SASLAuthBytes), "{") { // an OAUTHBEARER error, to be acknowledged
				message = []byte{1}
				continue
			}
			done, message, err = session.Challenge(resp.SASLAuthBytes)
			require.NoError(s.t, err)
		}
	}
}

// hours rounds milliseconds, so that the transcript does not depend on timing.
func hours(ms int64) string {
	return fmt.Sprint((time.Duration(ms) * time.Millisecond).Round(time.Hour).Hours(), "h")
}

func fromNow(timestamp int64) string {
	if timestamp <= 0 {
		return "none"
	}
	return hours(timestamp - time.Now().UnixMilli())
}

func summary(resp kmsg.Response) string {
	switch r := resp.(type) {
	case *kmsg.ListGroupsResponse:
		return fmt.Sprint("error ", r.ErrorCode)
	case *kmsg.SASLHandshakeResponse:
		return fmt.Sprintf("error %d, %d mechanisms", r.ErrorCode, len(r.SupportedMechanisms))
	case *kmsg.SASLAuthenticateResponse:
		if r.ErrorCode != 0 && r.ErrorMessage != nil {
			return fmt.Sprintf("error %d: %s", r.ErrorCode, *r.ErrorMessage)
		}
		return fmt.Sprintf("error %d, lifetime %s", r.ErrorCode, hours(r.SessionLifetimeMillis))
	case *kmsg.CreateDelegationTokenResponse:
		return fmt.Sprintf("error %d, owner %s, requester %s, expiry %s, max %s, ID of %d bytes, HMAC of %d bytes", r.ErrorCode,
			r.PrincipalName, r.TokenRequesterPrincipalName, fromNow(r.ExpiryTimestamp), fromNow(r.MaxTimestamp), len(r.TokenID), len(r.HMAC))
	case *kmsg.RenewDelegationTokenResponse:
		return fmt.Sprintf("error %d, expiry %s", r.ErrorCode, fromNow(r.ExpiryTimestamp))
	case *kmsg.ExpireDelegationTokenResponse:
		return fmt.Sprintf("error %d, expiry %s", r.ErrorCode, fromNow(r.ExpiryTimestamp))
	case *kmsg.DescribeDelegationTokenResponse:
		text := fmt.Sprint("error ", r.ErrorCode)
		for _, d := range r.TokenDetails {
			text += fmt.Sprintf("; owner %s, requester %s, %d renewers, expiry %s, HMAC of %d bytes",
				d.PrincipalName, d.TokenRequesterPrincipalName, len(d.Renewers), fromNow(d.ExpiryTimestamp), len(d.HMAC))
		}
		return text
	}
	return "response"
}
