package certs

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Store holds the TLS state of a cluster. It is safe for concurrent use.
type Store struct {
	base    *tls.Config
	hosts   []string
	ca      *tls.Certificate
	caFile  string                              // see CAFile
	trusted []*x509.Certificate                 // the CA, and the chains of the user's certificates
	now     func() time.Time                    // for verifying certificates; nil means time.Now
	current concurrent.Pointer[tls.Certificate] // nil until the test changes the certificate

	generated bool // the user gave no certificate, so that of base is from the CA
}

// NewStore generates a CA. Unless base supplies a server certificate, it also generates one for
// hosts and loopback. base may be nil.
func NewStore(base *tls.Config, hosts []string) (*Store, error) {
	ca, err := issue(caTemplate(), nil)
	if err != nil {
		return nil, err
	}
	if base == nil {
		base = new(tls.Config)
	}
	hosts = append([]string{"localhost", "127.0.0.1", "::1"}, hosts...)
	sorted.Sort(hosts)
	s := &Store{base: base.Clone(), hosts: slices.Compact(hosts), ca: ca, trusted: []*x509.Certificate{ca.Leaf}}
	for _, c := range base.Certificates {
		chain, err := parseChain(c)
		if err != nil {
			return nil, err
		}
		s.trusted = append(s.trusted, chain...)
	}
	s.chooseClock()
	if len(base.Certificates) == 0 && base.GetCertificate == nil {
		return s, s.generateBase()
	}
	return s, nil
}

// generateBase issues the certificate that is served unless the user's code selects another.
func (s *Store) generateBase() error {
	c, err := issue(serverTemplate(s.hosts), s.ca)
	if err == nil {
		s.base.Certificates, s.generated = []tls.Certificate{*c}, true
	}
	return err
}

// chooseClock uses real time if a certificate is not valid yet on a virtual clock.
func (s *Store) chooseClock() {
	for _, c := range s.trusted {
		if !faketime.IsVirtual() || !c.NotBefore.After(time.Now()) {
			continue
		}
		s.now = faketime.RealNow
		if faketime.Enabled && faketime.InBubble() && c.NotAfter.Before(faketime.RealNow()) {
			// The test has probably made it outside the bubble, where the tag's clock is in the past too.
			s.now = func() time.Time { return c.NotBefore }
		}
	}
	if s.base.Time == nil {
		s.base.Time = s.now
	}
}

func parseChain(c tls.Certificate) ([]*x509.Certificate, error) {
	if len(c.Certificate) == 0 || c.PrivateKey == nil {
		return nil, errors.New("a server certificate needs a chain and a private key; load it with tls.LoadX509KeyPair")
	}
	chain, err := x509.ParseCertificates(slices.Concat(c.Certificate...))
	if err != nil {
		return nil, fmt.Errorf("invalid server certificate: %w", err)
	}
	return chain, nil
}

// Rotate serves a new valid certificate of the generated CA.
func (s *Store) Rotate() error { return s.generate(time.Time{}) }

// Expire serves a certificate of the generated CA that expired a day ago.
func (s *Store) Expire() error { return s.generate(time.Now().AddDate(0, 0, -1)) }

func (s *Store) generate(notAfter time.Time) error {
	t := serverTemplate(s.hosts)
	t.NotAfter = notAfter
	c, err := issue(t, s.ca)
	if err == nil {
		concurrent.Store(&s.current, c)
	}
	return err
}

// Serve serves the given certificate. It does not change what clients trust.
func (s *Store) Serve(c tls.Certificate) error {
	_, err := parseChain(c)
	if err == nil {
		concurrent.Store(&s.current, &c)
	}
	return err
}

// Identity replaces parts of a store's configuration for one listener. Either may be nil.
type Identity struct {
	Certificate *tls.Certificate
	ClientCAs   *x509.CertPool
}

// Trust makes clients trust the certificate of an identity. Call it before the store is shared.
func (s *Store) Trust(id Identity) error {
	if id.Certificate == nil {
		return nil
	}
	chain, err := parseChain(*id.Certificate)
	for _, c := range chain {
		if !slices.ContainsFunc(s.trusted, c.Equal) {
			s.trusted = append(s.trusted, c)
		}
	}
	return err
}

// ServerConfig returns the configuration for one new connection. auth and versions are the listener's
// settings. They also apply to the result of the user's GetConfigForClient.
func (s *Store) ServerConfig(id Identity, auth tls.ClientAuthType, versions ...uint16) *tls.Config {
	c := s.complete(s.base, id, auth, versions)
	if c.ClientAuth != tls.NoClientCert {
		c.ClientCAs = s.withCA(cmp.Or(id.ClientCAs, c.ClientCAs), c.ClientAuth)
	}
	if get := c.GetConfigForClient; get != nil {
		c.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			given, err := get(hello)
			if given == nil || err != nil {
				return nil, err
			}
			own := s.complete(given, id, auth, versions)
			if len(own.Certificates) == 0 && own.GetCertificate == nil {
				own.Certificates, own.GetCertificate = c.Certificates, c.GetCertificate
			}
			if given.ClientAuth == tls.NoClientCert {
				own.ClientAuth, own.ClientCAs = c.ClientAuth, c.ClientCAs
			} else if auth != tls.NoClientCert && own.ClientCAs == nil {
				own.ClientCAs = s.withCA(nil, own.ClientAuth)
			}
			return own, nil
		}
	}
	return c
}

// complete returns a copy of a user's configuration with the listener's settings and certificate.
func (s *Store) complete(given *tls.Config, id Identity, auth tls.ClientAuthType, versions []uint16) *tls.Config {
	c := given.Clone()
	c.SessionTicketsDisabled = true // a resumed session would not see a changed certificate
	if current := cmp.Or(id.Certificate, concurrent.Load(&s.current)); current != nil {
		c.Certificates, c.GetCertificate = []tls.Certificate{*current}, nil
	}
	if len(versions) > 0 {
		c.MinVersion, c.MaxVersion = slices.Min(versions), slices.Max(versions)
	}
	c.ClientAuth = cmp.Or(c.ClientAuth, auth)
	return c
}

// withCA returns a copy of pool with the generated CA. A nil pool stays nil if auth does not verify
// certificates, because a client withholds one whose issuer the server does not list.
func (s *Store) withCA(pool *x509.CertPool, auth tls.ClientAuthType) *x509.CertPool {
	if verifies := auth >= tls.VerifyClientCertIfGiven; pool == nil && !verifies {
		return nil
	}
	pool = cmp.Or(pool, x509.NewCertPool()).Clone()
	pool.AddCert(s.ca.Leaf)
	return pool
}

// ClientConfig returns a configuration that trusts the cluster and has no client certificate.
func (s *Store) ClientConfig() *tls.Config {
	roots := x509.NewCertPool()
	for _, c := range s.trusted {
		roots.AddCert(c)
	}
	return &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12, Time: s.now}
}

// ClientCertificate issues a certificate for a common name or a distinguished name.
func (s *Store) ClientCertificate(subject string) (*tls.Certificate, error) {
	raw, err := encodeSubject(subject)
	if err != nil {
		return nil, textfmt.Malformed(err)
	}
	return issue(&x509.Certificate{RawSubject: raw, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}, s.ca)
}
