package fakekafka

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/security/certs"
)

// TLS makes the brokers serve TLS. If config is nil or has no certificate, they serve one from a
// generated CA, valid for loopback and the listeners' hosts. Clients connect with
// [Cluster.ClientTLS] or the files of [Cluster.WriteTLSFiles]. A [DataDir] keeps the CA.
//
// Those clients also trust the chains in config.Certificates. For librdkafka, a chain must include
// its root CA. They do not trust a certificate from GetCertificate or GetConfigForClient. With
// [InMemoryNetwork], your certificate must name the host fakekafka.invalid.
//
// A result of GetConfigForClient that sets ClientAuth trusts only its own ClientCAs. If it has none,
// [MutualTLS] adds the generated CA.
//
//go:noinline
func TLS(config *tls.Config) Option {
	return embeddedOnly("TLS", core.Set(func(o *core.Options) { o.Broker.Security.TLS, o.Broker.Security.TLSConfig = true, config }))
}

// MutualTLS makes the brokers serve TLS and require a client certificate, from the generated CA or
// from the ClientCAs given to [TLS]. Without SASL, the certificate's subject is the client's
// principal, such as "User:CN=alice". A ClientAuth given to [TLS] takes precedence, even if it makes
// the certificate optional.
//
//go:noinline
func MutualTLS() Option {
	return embeddedOnly("MutualTLS", core.Set(func(o *core.Options) { o.Broker.Security.TLS, o.Broker.Security.MutualTLS = true, true }))
}

// withCerts runs fn on the cluster's certificates and reports its error.
func (k *Cluster) withCerts(call string, fn func(*certs.Store) error) error {
	k.helper.Helper()
	err := errors.New("no listener uses TLS; start the cluster with the option TLS(nil)")
	if store := k.embeddedNow().Security.Realm.Certs; store != nil {
		err = fn(store)
	}
	if err == nil {
		return nil
	}
	return k.reportError(call, err)
}

// ClientTLS returns a new client configuration that trusts the brokers. If a listener requires
// client certificates, it includes one for "CN=client". Without a TLS listener it returns nil and,
// under [Start], fails the test.
func (k *Cluster) ClientTLS() (config *tls.Config) {
	k.helper.Helper()
	if k.embeddedNow().Security.Realm.Any((*authn.Policy).RequiresCertificate) {
		return k.ClientTLSFor("client")
	}
	_ = k.withCerts("ClientTLS", func(s *certs.Store) error {
		config = s.ClientConfig()
		return nil
	})
	return config
}

// ClientTLSFor is [Cluster.ClientTLS] with a new client certificate. The subject is a common name
// ("alice") or a distinguished name ("CN=alice,OU=billing").
func (k *Cluster) ClientTLSFor(subject string) (config *tls.Config) {
	k.helper.Helper()
	_ = k.withCerts(fmt.Sprintf("ClientTLSFor(%q)", subject), func(s *certs.Store) error {
		cert, err := s.ClientCertificate(subject)
		if err == nil {
			config = s.ClientConfig()
			config.Certificates = []tls.Certificate{*cert}
		}
		return err
	})
	return config
}

// TLSDialer returns [Cluster.DialContext] with a TLS handshake added. It is for clients on an
// [InMemoryNetwork] that accept either a dialer or a TLS configuration, such as franz-go.
// A nil config means [Cluster.ClientTLS].
func (k *Cluster) TLSDialer(config *tls.Config) func(ctx context.Context, network, addr string) (net.Conn, error) {
	k.helper.Helper()
	if config == nil {
		config = k.ClientTLS()
	}
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		nc, err := k.DialContext(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		c := config.Clone()
		if c != nil && c.ServerName == "" {
			c.ServerName, _, _ = net.SplitHostPort(addr)
		}
		tc := tls.Client(nc, c)
		if err := tc.HandshakeContext(ctx); err != nil {
			nc.Close()
			return nil, err
		}
		return tc, nil
	}
}

// TLSFiles are the paths of PEM files for clients that cannot use a *tls.Config.
type TLSFiles struct {
	CA       string // ca.pem: the certificates to trust
	Cert     string // client.pem: the client certificate, for [MutualTLS]
	Key      string // client-key.pem: its key, in unencrypted PKCS #8
	Keystore string // client-keystore.pem: key and certificate, for Java
}

// WriteTLSFiles writes the CA and a new client certificate into dir, which it creates if needed.
// The subject is as in [Cluster.ClientTLSFor]. It replaces only files that fakekafka wrote.
func (k *Cluster) WriteTLSFiles(dir, subject string) (TLSFiles, error) {
	k.helper.Helper()
	var files certs.Files
	err := k.withCerts("WriteTLSFiles", func(s *certs.Store) (err error) {
		files, err = s.WriteFiles(dir, subject)
		return err
	})
	return TLSFiles(files), err
}

// ExpireCertificate makes the brokers serve an expired certificate. As in Kafka, open connections
// are not affected; [Cluster.DropConnections] makes a client reconnect.
func (k *Cluster) ExpireCertificate() error {
	k.helper.Helper()
	return k.withCerts("ExpireCertificate", (*certs.Store).Expire)
}

// RotateCertificate makes the brokers serve a new valid certificate from the generated CA to new
// connections. It also undoes [Cluster.ExpireCertificate]. If the clients trust only your own CA, use
// [Cluster.ServeCertificate] instead.
func (k *Cluster) RotateCertificate() error {
	k.helper.Helper()
	return k.withCerts("RotateCertificate", (*certs.Store).Rotate)
}

// ServeCertificate makes the brokers serve cert to new connections, for example one from another
// CA or for another host. It does not change what [Cluster.ClientTLS] trusts.
func (k *Cluster) ServeCertificate(cert tls.Certificate) error {
	k.helper.Helper()
	return k.withCerts("ServeCertificate", func(s *certs.Store) error { return s.Serve(cert) })
}
