package certs

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func newStore(t *testing.T, base *tls.Config) *Store {
	s, err := NewStore(base, []string{"kafka.test", "192.0.2.1"})
	require.NoError(t, err)
	return s
}

func served(s *Store) tls.Certificate {
	return s.ServerConfig(Identity{}, tls.NoClientCert).Certificates[0]
}

func verify(s *Store, host string) error {
	_, err := served(s).Leaf.Verify(x509.VerifyOptions{Roots: s.ClientConfig().RootCAs, DNSName: host})
	return err
}

func TestServerCertificate(t *testing.T) {
	s := newStore(t, nil)
	for _, host := range []string{"localhost", "::1", "kafka.test", "192.0.2.1"} {
		require.NoError(t, verify(s, host))
	}
	require.Error(t, verify(s, "other.test"))
	require.NoError(t, s.Expire())
	require.ErrorContains(t, verify(s, "localhost"), "expired")
	require.NoError(t, s.Serve(served(newStore(t, nil))))
	require.ErrorContains(t, verify(s, "localhost"), "unknown authority")
	require.NoError(t, s.Rotate())
	require.Error(t, s.Serve(tls.Certificate{}))
	require.NoError(t, verify(s, "localhost"))
}

func TestOwnCertificateIsServedAndTrusted(t *testing.T) {
	own := served(newStore(t, nil))
	s := newStore(t, &tls.Config{Certificates: []tls.Certificate{own}})
	require.Equal(t, own, served(s))
	require.NoError(t, verify(s, "localhost"))
}

func TestConfigForClientKeepsClientAuth(t *testing.T) {
	s := newStore(t, &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return new(tls.Config), nil }})
	c, err := s.ServerConfig(Identity{}, tls.RequireAndVerifyClientCert).GetConfigForClient(nil)
	require.NoError(t, err)
	require.Equal(t, tls.RequireAndVerifyClientCert, c.ClientAuth)
}

func TestSubject(t *testing.T) {
	s := newStore(t, nil)
	for given, want := range map[string]string{
		"alice":                       "CN=alice",
		"a,b":                         `CN=a\,b`,
		`cn=Zoë, O=Acme\, Inc, DC=eu`: `CN=Zoë,O=Acme\, Inc,DC=eu`,
		"#0c0161":                     `CN=\#0c0161`,
		"CN=a+b@example.com":          `CN=a\+b@example.com`,
		"C=DE,OU=a,OU=b,CN=x":         "C=DE,OU=a,OU=b,CN=x",
	} {
		c, err := s.ClientCertificate(given)
		require.NoError(t, err)
		require.Equal(t, want, Subject(c.Leaf))
	}
	for _, bad := range []string{"", "X=1", "CN=a,b", "CN=", "CN=a,", "1.x=a"} {
		_, err := s.ClientCertificate(bad)
		require.Error(t, err, bad)
	}
}

func TestRules(t *testing.T) {
	rules, err := ParseRules(`RULE:^CN=(.*?),OU=svc$/$1_svc/L, RULE:CN=(\w+),O=(.*)/$2\/$1/U`)
	require.NoError(t, err)
	for subject, want := range map[string]string{"CN=Pay,OU=svc": "pay_svc", "CN=a,O=b": "B/A"} {
		got, ok := rules.Apply(subject)
		require.True(t, ok)
		require.Equal(t, want, got)
	}
	_, ok := rules.Apply("C=x,CN=a,O=b")
	require.False(t, ok)
	for _, bad := range []string{"RULE:a", "RULE:(/a/", "default"} {
		_, err := ParseRules(bad)
		require.Error(t, err, bad)
	}
}

func TestWriteFilesReplacesOnlyItsOwn(t *testing.T) {
	s, dir := newStore(t, nil), t.TempDir()
	_, err := s.WriteFiles(dir, "alice")
	require.NoError(t, err)
	f, err := s.WriteFiles(dir, "bob")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(f.Keystore, []byte("the user's key"), 0o600))
	_, err = s.WriteFiles(dir, "carol")
	require.ErrorContains(t, err, "not written by fakekafka")
	c, err := tls.LoadX509KeyPair(f.Cert, f.Key)
	require.NoError(t, err)
	require.Equal(t, "CN=bob", Subject(c.Leaf))
}

func FuzzPrincipal(f *testing.F) {
	f.Add(`RULE:CN=(.*)/$1\$/L,DEFAULT`, `CN=a\,b,O=c`)
	f.Fuzz(func(t *testing.T, text, subject string) {
		if raw, err := encodeSubject(subject); err == nil {
			require.Contains(t, Subject(&x509.Certificate{RawSubject: raw}), "=")
		}
		if rules, err := ParseRules(text + ",DEFAULT"); err == nil {
			_, ok := rules.Apply(subject)
			require.True(t, ok)
		}
	})
}
