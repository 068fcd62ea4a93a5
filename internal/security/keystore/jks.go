package keystore

import (
	"bytes"
	"cmp"
	"crypto/sha1"
	"crypto/x509"
	"slices"

	jks "github.com/pavlo-v-chernykh/keystore-go/v4"
)

func readJKS(data []byte, r request) (c content, err error) {
	store := jks.New(jks.WithOrderedAliases(), jks.WithCaseExactAliases())
	file := bytes.NewReader(data)
	if store.Load(file, latin1(r.storePassword)) != nil {
		read := data[:len(data)-file.Len()] // other bytes may follow the digest
		if store.Load(bytes.NewReader(withoutPassword(read)), nil) != nil {
			return c, errDamaged
		}
		if r.storePassword != "" { // without a password, Java does not check the digest
			return c, ErrStorePassword
		}
	}
	for _, alias := range store.Aliases() {
		var certs []jks.Certificate
		if entry, err := store.GetTrustedCertificateEntry(alias); err == nil {
			certs = append(certs, entry.Certificate)
		} else if certs, _ = store.GetPrivateKeyEntryCertificateChain(alias); !r.key {
			certs = certs[:min(len(certs), 1)] // Java trusts a key's own certificate, but not its issuers
		} else if c.key == nil {
			entry, err := store.GetPrivateKeyEntry(alias, latin1(cmp.Or(r.keyPassword, r.storePassword)))
			if err != nil {
				return c, ErrKeyPassword
			}
			if c.key, err = x509.ParsePKCS8PrivateKey(entry.PrivateKey); err != nil {
				return c, err
			}
		}
		var parsed []*x509.Certificate
		for _, cert := range certs {
			// A copy of Java's cacerts has certificates that Go rejects. They must not hide the others.
			if p, err := x509.ParseCertificate(cert.Content); err == nil {
				parsed = append(parsed, p)
			} else if store.IsPrivateKeyEntry(alias) {
				return c, err
			}
		}
		c.certs = append(c.certs, parsed...)
	}
	return c, nil
}

// latin1 encodes a password for the library, which takes each byte as one of Java's characters.
func latin1(password string) (b []byte) {
	for _, r := range password {
		b = append(b, byte(r))
	}
	return b
}

// withoutPassword replaces the digest at the end of a JKS file by the one for an empty password. The
// library cannot skip its check.
func withoutPassword(data []byte) []byte {
	entries := data[:max(0, len(data)-sha1.Size)]
	digest := sha1.Sum(slices.Concat([]byte("Mighty Aphrodite"), entries)) // the format's fixed salt
	return slices.Concat(entries, digest[:])
}
