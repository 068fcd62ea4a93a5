package fakekafka_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/security/certs"
)

// perClient returns a configuration that selects config for each connection.
func perClient(config *tls.Config) *tls.Config {
	return &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return config, nil }}
}

// ownCertificate returns configurations for a server with another CA, and for its client.
func ownCertificate(t *testing.T) (server, client *tls.Config) {
	store, err := certs.NewStore(nil, nil)
	require.NoError(t, err)
	return store.ServerConfig(certs.Identity{}, tls.NoClientCert), store.ClientConfig()
}

func TestOptionalCertificateTakesPrecedenceOverMutualTLS(t *testing.T) {
	t.Parallel()
	for _, auth := range []tls.ClientAuthType{tls.RequestClientCert, tls.VerifyClientCertIfGiven} {
		own, anonymous := ownCertificate(t)
		own.ClientAuth = auth
		for _, server := range []*tls.Config{own, perClient(own)} {
			k := fakekafka.Start(t, fakekafka.TLS(server), fakekafka.MutualTLS())
			identified := k.ClientTLSFor("alice")
			identified.RootCAs = anonymous.RootCAs
			for principal, client := range map[string]*tls.Config{"ANONYMOUS": anonymous, "CN=alice": identified} {
				r := dialRaw(t, k, "app")
				require.NoError(t, r.withTLS(client))
				require.Equal(t, principal, r.principal(), auth)
			}
		}
	}
}

// Go's client sends no certificate if the server lists CAs and the issuer is not among them.
func TestUnverifiedCertificateCanHaveAnyIssuer(t *testing.T) {
	t.Parallel()
	public, key, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "alice"}}
	selfSigned, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	require.NoError(t, err)
	for _, auth := range []tls.ClientAuthType{tls.RequestClientCert, tls.RequireAnyClientCert} {
		own, client := ownCertificate(t)
		own.ClientAuth = auth
		client.Certificates = []tls.Certificate{{Certificate: [][]byte{selfSigned}, PrivateKey: key}}
		for _, server := range []*tls.Config{perClient(own), own} {
			r := dialRaw(t, fakekafka.Start(t, fakekafka.TLS(server), fakekafka.MutualTLS()), "app")
			require.NoError(t, r.withTLS(client))
			require.Equal(t, "CN=alice", r.principal(), auth)
		}
	}
}

func TestCertificateChangesApplyToAConfigForClient(t *testing.T) {
	t.Parallel()
	own, client := ownCertificate(t)
	own.SessionTicketsDisabled = false
	client.ClientSessionCache = tls.NewLRUClientSessionCache(1)
	k := fakekafka.Start(t, fakekafka.TLS(perClient(own)))
	r := dialRaw(t, k, "app")
	require.NoError(t, r.withTLS(client))
	r.Do(&kmsg.MetadataRequest{Version: 12}) // receives any session ticket
	k.ExpireCertificate()
	require.ErrorContains(t, dialRaw(t, k, "app").withTLS(client), "expired")
	k.ServeCertificate(own.Certificates[0])
	require.NoError(t, dialRaw(t, k, "app").withTLS(client))
}

func TestConfigForClientKeepsTheListenersSettings(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.TLS(perClient(new(tls.Config))), fakekafka.Config("ssl.enabled.protocols", "TLSv1.3"))
	client := k.ClientTLS()
	require.NoError(t, dialRaw(t, k, "app").withTLS(client))
	client.MaxVersion = tls.VersionTLS12
	require.ErrorContains(t, dialRaw(t, k, "app").withTLS(client), "protocol version")
}

func TestConfigForClientKeepsItsOwnClientCAs(t *testing.T) {
	t.Parallel()
	store, err := certs.NewStore(nil, nil)
	require.NoError(t, err)
	own, client := store.ServerConfig(certs.Identity{}, tls.RequireAndVerifyClientCert), store.ClientConfig()
	k := fakekafka.Start(t, fakekafka.TLS(perClient(own)), fakekafka.MutualTLS())
	client.MaxVersion = tls.VersionTLS12 // with TLS 1.3, the client's handshake ends before the broker verifies it

	client.Certificates = k.ClientTLSFor("alice").Certificates
	require.Error(t, dialRaw(t, k, "app").withTLS(client))
	trusted, err := store.ClientCertificate("alice")
	require.NoError(t, err)
	client.Certificates = []tls.Certificate{*trusted}
	require.NoError(t, dialRaw(t, k, "app").withTLS(client))
}
