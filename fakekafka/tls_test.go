package fakekafka_test

import (
	"crypto/tls"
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
