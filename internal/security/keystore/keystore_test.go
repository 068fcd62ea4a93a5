package keystore

import (
	"bytes"
	"crypto/tls"
	"encoding/pem"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// read joins files that testdata/generate.sh has written.
func read(t *testing.T, names string) (all []byte) {
	for name := range strings.FieldsSeq(names) {
		data, err := os.ReadFile("testdata/" + name)
		require.NoError(t, err)
		all = append(all, data...)
	}
	return all
}

func TestKey(t *testing.T) {
	want, err := tls.X509KeyPair(read(t, "broker.pem ca.pem"), read(t, "broker.key"))
	require.NoError(t, err)
	text := read(t, "broker.key broker.pem ca.pem")
	for name, c := range map[string]struct {
		data       []byte
		store, key string
	}{
		"keytool":                     {read(t, "broker.keystore.jks"), "store-secret", ""},
		"unused key password":         {read(t, "broker.keystore.jks"), "store-secret", "key-secret"},
		"JKS":                         {read(t, "old.keystore.jks"), "store-secret", "key-secret"},
		"openssl":                     {read(t, "openssl.p12"), "store-secret", "store-secret"},
		"openssl 1":                   {read(t, "legacy.p12"), "store-secret", ""},
		"PEM in any order":            {read(t, "other-ca.pem ca.pem broker.key broker.pem"), "", ""},
		"PEM with an unused password": {text, "", "key-secret"},
		"PEM from a properties file":  {bytes.ReplaceAll(text, []byte("\n"), []byte(" ")), "", ""},
		"PEM from Windows":            {append([]byte("\ufeff"), bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n"))...), "", ""},
		"PEM with AES":                {read(t, "broker-aes.key broker.pem ca.pem"), "", "key-secret"},
		"PEM with 3DES":               {read(t, "broker-3des.key broker.pem ca.pem"), "", "key-secret"},
	} {
		got, err := Key(c.data, c.store, c.key)
		require.NoError(t, err, name)
		require.Equal(t, want.Certificate, got.Certificate, name)
		require.Equal(t, want.PrivateKey, got.PrivateKey, name)
	}
}

func TestTrusted(t *testing.T) {
	for _, c := range []struct{ files, password, want string }{
		{"broker.truststore.jks", "store-secret", "ca.pem"},
		{"old.truststore.jks", "store-secret", "ca.pem"},
		{"old.truststore.jks", "", "ca.pem"},
		{"old.keystore.jks", "store-secret", "other-ca.pem broker.pem"},
		{"broker.keystore.jks", "store-secret", "other-ca.pem broker.pem ca.pem"},
		{"ca.pem broker-aes.key other-ca.pem", "", "ca.pem other-ca.pem"},
	} {
		certs, err := Trusted(read(t, c.files), c.password)
		require.NoError(t, err, c.files)
		got := map[string]bool{}
		for _, cert := range certs {
			got[string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw}))] = true
		}
		want := map[string]bool{}
		for name := range strings.FieldsSeq(c.want) {
			want[string(read(t, name))] = true
		}
		require.Equal(t, want, got, c.files)
	}
}

func TestErrors(t *testing.T) {
	for _, c := range []struct{ files, store, key, want string }{
		{"broker.keystore.jks", "bad-secret", "", ErrStorePassword.Error()},
		{"broker.keystore.jks", "", "", ErrStorePassword.Error()},
		{"old.keystore.jks", "bad-secret", "key-secret", ErrStorePassword.Error()},
		{"old.keystore.jks", "store-secret", "", ErrKeyPassword.Error()},
		{"broker-aes.key broker.pem", "", "bad-secret", ErrKeyPassword.Error()},
		{"broker-3des.key broker.pem", "", "", ErrKeyPassword.Error()},
		{"broker.truststore.jks", "store-secret", "", "no private key"},
		{"old.truststore.jks", "store-secret", "", "no private key"},
		{"dsa.keystore.jks", "store-secret", "", "-keyalg RSA"},
		{"broker.key", "", "", "no certificate"},
		{"broker.key alice.pem", "", "", "no certificate for its private key"},
		{"generate.sh", "", "", "not a JKS"},
		{"", "", "", "not a JKS"},
	} {
		_, err := Key(read(t, c.files), c.store, c.key)
		require.ErrorContains(t, err, c.want, c.files)
		require.NotContains(t, err.Error(), "secret")
	}
	_, err := Trusted(read(t, "old.truststore.jks"), "bad-secret")
	require.ErrorIs(t, err, ErrStorePassword)
}

// Java ignores what follows the digest, such as a newline that a template has added.
func TestBytesAfterAJKSStore(t *testing.T) {
	data := append(read(t, "old.truststore.jks"), '\n')
	for password, want := range map[string]error{"store-secret": nil, "": nil, "bad-secret": ErrStorePassword} {
		_, err := Trusted(data, password)
		require.ErrorIs(t, err, want, "password %q", password)
	}
}

// A damaged length must not make the library allocate gigabytes.
func TestDamagedStores(t *testing.T) {
	data := read(t, "old.keystore.jks")
	for i := range data {
		_, err := Key(data[:i], "store-secret", "key-secret")
		require.Error(t, err, "%d bytes", i)
		damaged := slices.Clone(data)
		damaged[i] ^= 0xff
		_, err = Key(damaged, "store-secret", "key-secret")
		require.Error(t, err, "byte %d", i)
	}
	data = read(t, "openssl.p12")
	_, err := Key(data[:len(data)/2], "store-secret", "")
	require.ErrorIs(t, err, errDamaged)
}
