package fakekafka_test

import (
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

const password = "s3cret"

// withTLS starts TLS on the connection and returns the handshake's error.
func (r *raw) withTLS(config *tls.Config) error {
	config.ServerName = "localhost"
	tc := tls.Client(r.Conn, config)
	r.Conn = tc
	return tc.HandshakeContext(r.t.Context())
}

// authenticate sends one SASL message and returns the error code.
func (r *raw) authenticate(mechanism, message string) int16 {
	if code := r.Do(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: mechanism}).(*kmsg.SASLHandshakeResponse).ErrorCode; code != 0 {
		return code
	}
	return r.Do(&kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: []byte(message)}).(*kmsg.SASLAuthenticateResponse).ErrorCode
}

func (r *raw) login(user, password string) int16 {
	return r.authenticate("PLAIN", "\x00"+user+"\x00"+password)
}

// principal returns the connection's user name, which even a rejected CreateDelegationToken reports.
func (r *raw) principal() string {
	return r.Do(&kmsg.CreateDelegationTokenRequest{Version: 3}).(*kmsg.CreateDelegationTokenResponse).PrincipalName
}

// awaitClosed writes bytes and reads until the broker closes the connection.
func (r *raw) awaitClosed(data []byte) {
	if len(data) > 0 {
		_, _ = r.Write(data)
	}
	_, _ = io.Copy(io.Discard, r.Conn)
}

func TestRejectedClientsAreDiagnosed(t *testing.T) {
	type cluster = *fakekafka.Cluster
	none, alice := fakekafka.Brokers(1), fakekafka.User("alice", password)
	metadata := func(_ cluster, r *raw) {
		r.awaitClosed(rawclient.Encode(r.ClientID, &kmsg.MetadataRequest{Version: 12}, 1))
	}
	http := func(_ cluster, r *raw) { r.awaitClosed([]byte("GET /?" + password + " HTTP/1.1\r\n\r\n")) }
	distrust := func(_ cluster, r *raw) { require.Error(r.t, r.withTLS(new(tls.Config))) }
	for name, c := range map[string]struct {
		option fakekafka.Option
		client func(cluster, *raw)
		want   string
	}{
		"TLS on plaintext":  {none, distrust, "add the option fakekafka.TLS(nil)"},
		"TLS on SASL":       {alice, distrust, "add the option fakekafka.TLS(nil)"},
		"HTTP on plaintext": {none, http, "sent an HTTP request"},
		"HTTP on TLS":       {fakekafka.TLS(nil), http, "sent an HTTP request"},
		"plaintext on TLS":  {fakekafka.TLS(nil), metadata, "the listener requires TLS"},
		"untrusted CA":      {fakekafka.TLS(nil), distrust, "must trust the CA"},
		"missing SASL":      {alice, metadata, "the listener requires SASL"},
		"request too new":   {fakekafka.Version("2.8"), metadata, "Metadata v12, which Kafka 2.8"},
		"unexpected SASL":   {none, func(_ cluster, r *raw) { r.login("alice", password) }, "add the option fakekafka.User"},
		"wrong password":    {alice, func(_ cluster, r *raw) { r.login("alice", password+"!") }, "wrong password for user"},
		"swapped password":  {alice, func(_ cluster, r *raw) { r.login(password, "alice") }, "the user is unknown"},
		"Kerberos":          {alice, func(_ cluster, r *raw) { r.authenticate("GSSAPI", "") }, "Kerberos is not supported"},
		"large request":     {alice, func(_ cluster, r *raw) { r.awaitClosed(binary.BigEndian.AppendUint32(nil, 1<<20)) }, "sasl.server.max.receive.size"},
		"silent on SASL":    {alice, func(_ cluster, r *raw) { r.awaitClosed(nil) }, "within 30s"},
		"silent on TLS":     {fakekafka.TLS(nil), func(_ cluster, r *raw) { r.awaitClosed(nil) }, "within 30s"},
		"bad token": {fakekafka.OAuthBearer(nil), func(_ cluster, r *raw) {
			r.authenticate("OAUTHBEARER", "n,,\x01auth=Bearer "+password+"\x01\x01")
		}, "not a JWT"},
		"no certificate": {fakekafka.MutualTLS(), func(k cluster, r *raw) {
			_ = r.withTLS(&tls.Config{RootCAs: k.ClientTLS().RootCAs})
		}, "sent no TLS certificate"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var log strings.Builder
				k := fakekafka.Start(t, c.option, fakekafka.InMemoryNetwork(), fakekafka.Topic("orders", 1), fakekafka.Config("ssl.key.password", password),
					fakekafka.Logger(slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))))
				c.client(k, dialRaw(t, k, "app"))
				group := failure(t, func(tb testing.TB) { k.Group("g").AwaitStable(tb, 1) })
				records := failure(t, func(tb testing.TB) { k.Topic("orders").AwaitRecords(tb, fakekafka.InOrder(fakekafka.Record{})) })
				require.NotContains(t, fmt.Sprint(k.Timeline(), k.Requests(fakekafka.AnyAPI).List()), password)
				k.Close()
				for _, text := range []string{group, records, log.String()} {
					require.Contains(t, text, c.want)
					require.NotContains(t, text, password)
				}
			})
		})
	}
}

func TestLimitsEndWithAuthentication(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := fakekafka.Start(t, fakekafka.InMemoryNetwork(), fakekafka.TLS(nil), fakekafka.User("alice", password))
		r := dialRaw(t, k, "app")
		require.NoError(t, r.withTLS(k.ClientTLS()))
		require.Zero(t, r.login("alice", password))
		time.Sleep(time.Minute) // simulated
		r.Do(&kmsg.RenewDelegationTokenRequest{Version: 2, HMAC: make([]byte, 1<<20)})
		require.Equal(t, "alice", r.principal())
	})
}

func TestUnauthenticatedProduceHasNoEffect(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.User("alice", password), fakekafka.Topic("orders", 1))
	require.True(t, k.RequiresAuthentication())
	dialRaw(t, k, "app").requireDisconnect(produceTo(t, "orders", 0))
	r := dialRaw(t, k, "app")
	r.Do(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "PLAIN"})
	require.EqualValues(t, 34, producedCodes(r.Do(produceTo(t, "orders", 0)))[0])
	r.awaitClosed(nil)
	require.Empty(t, k.Topic("orders").Records())

	k.Join("g", fakekafka.Member{ClientID: "scripted", Topics: []string{"orders"}})
	k.Group("g").AwaitStable(t, 1)
}

func TestRevokeAndExpireSessions(t *testing.T) {
	t.Parallel()
	k, err := fakekafka.New(fakekafka.User("alice", password), fakekafka.User("bob", password))
	require.NoError(t, err)
	defer k.Close()
	alice, bob := dialRaw(t, k, "a"), dialRaw(t, k, "b")
	require.Zero(t, alice.login("alice", password))
	require.Zero(t, bob.login("bob", password))

	require.NoError(t, k.User("alice").Revoke())
	require.EqualValues(t, 58, dialRaw(t, k, "a").login("alice", password))
	require.Equal(t, "alice", alice.principal())
	require.NoError(t, k.User("alice").ExpireSessions())
	alice.requireDisconnect(&kmsg.MetadataRequest{})
	require.Equal(t, "bob", bob.principal())
	require.NoError(t, k.User("alice").SetPassword("new"))
	require.Zero(t, dialRaw(t, k, "a").login("alice", "new"))

	require.ErrorContains(t, k.User("typo").Revoke(), "has no password")
	require.ErrorContains(t, k.User("typo").ExpireSessions(), "no open SASL session")
	require.ErrorContains(t, k.User("bob").SetPassword(""), "must not be empty")
	require.ErrorContains(t, k.RotateCertificate(), "no listener uses TLS")
}

func TestCertificatePrincipal(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.NoLeaks(), fakekafka.TLS(nil), fakekafka.Config("ssl.client.auth", "requested"),
		fakekafka.Config("ssl.principal.mapping.rules", "RULE:CN=(.*),OU=svc/$1/,DEFAULT"))
	require.False(t, k.RequiresAuthentication())
	for want, config := range map[string]*tls.Config{
		"ANONYMOUS": k.ClientTLS(), "CN=alice": k.ClientTLSFor("alice"), "billing": k.ClientTLSFor("CN=billing,OU=svc"),
	} {
		r := dialRaw(t, k, "app")
		require.NoError(t, r.withTLS(config))
		require.Equal(t, want, r.principal())
	}
}

func TestCertificateChangesAffectOnlyNewConnections(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.TLS(nil))
	config := k.ClientTLS()
	config.ClientSessionCache = tls.NewLRUClientSessionCache(1)
	open := dialRaw(t, k, "app")
	require.NoError(t, open.withTLS(config))
	k.ExpireCertificate()
	open.Do(&kmsg.MetadataRequest{})
	require.ErrorContains(t, dialRaw(t, k, "app").withTLS(config), "expired")
	k.ServeCertificate(k.ClientTLSFor("no host").Certificates[0])
	require.ErrorContains(t, dialRaw(t, k, "app").withTLS(config), "not valid for any names")
	k.RotateCertificate()
	require.NoError(t, dialRaw(t, k, "app").withTLS(config))
}

func TestCertificateNamesTheHostOfEachBroker(t *testing.T) {
	t.Parallel()
	onLoopback := func(network, _ string) (net.Listener, error) { return net.Listen(network, "127.0.0.1:0") }
	k := fakekafka.Start(t, fakekafka.TLS(nil), fakekafka.ListenFunc(onLoopback),
		fakekafka.Broker(1, ""), fakekafka.Broker(2, "127.0.0.2:0"), fakekafka.Broker(3, "127.0.0.3:0"))
	r := dialRaw(t, k, "app")
	require.NoError(t, r.withTLS(k.ClientTLS()))
	served := r.Conn.(*tls.Conn).ConnectionState().PeerCertificates[0]
	for _, host := range []string{"127.0.0.1", "127.0.0.2", "127.0.0.3"} {
		require.NoError(t, served.VerifyHostname(host))
	}
	require.Error(t, served.VerifyHostname("127.0.0.4"))
}

func TestPanicInSecurityCallbackFailsTest(t *testing.T) {
	t.Parallel()
	rec := faketb.New(t)
	k := fakekafka.Start(rec, fakekafka.OAuthBearer(func(string, map[string]string) (string, time.Time, error) { panic("in the validator") }))
	r := dialRaw(t, k, "app")
	r.authenticate("OAUTHBEARER", "n,,\x01auth=Bearer x\x01\x01")
	require.EqualValues(t, 34, r.Do(&kmsg.ListGroupsRequest{}).(*kmsg.ListGroupsResponse).ErrorCode)
	require.Contains(t, rec.End(), "in the validator")

	rec = faketb.New(t)
	k = fakekafka.Start(rec, fakekafka.TLS(&tls.Config{GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { panic("in GetCertificate") }}))
	require.Error(t, dialRaw(t, k, "app").withTLS(k.ClientTLS()))
	require.Contains(t, rec.End(), "in GetCertificate")
}

func BenchmarkStartWithTLSAndSASL(b *testing.B) {
	for b.Loop() {
		k, err := fakekafka.New(fakekafka.TLS(nil), fakekafka.User("alice", password))
		require.NoError(b, err)
		k.Close()
	}
}
