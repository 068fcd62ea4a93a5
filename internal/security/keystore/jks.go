package keystore

import (
	"bytes"
	"cmp"
	"crypto/sha1"
	"crypto/x509"
	"encoding/binary"

	jks "github.com/pavlo-v-chernykh/keystore-go/v4"
)

func readJKS(data []byte, r request) (c content, err error) {
	if !lengthsFit(data) {
		return c, errDamaged
	}
	// Load reads all entries before it checks the password. Java skips that check without one.
	store := jks.New(jks.WithOrderedAliases(), jks.WithCaseExactAliases())
	if err := store.Load(bytes.NewReader(data), latin1(r.storePassword)); err != nil && r.storePassword != "" {
		return c, ErrStorePassword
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

// lengthsFit reports whether every length and count in a JKS file stays within the file. The library
// allocates memory for them before it checks anything.
func lengthsFit(data []byte) bool {
	ok := true
	take := func(n uint32) (b []byte) {
		if ok = ok && uint64(n) <= uint64(len(data)); !ok {
			return make([]byte, 4)
		}
		b, data = data[:n], data[n:]
		return b
	}
	number := func() uint32 { return binary.BigEndian.Uint32(take(4)) }
	skipText := func() { take(uint32(binary.BigEndian.Uint16(take(2)))) }
	const keyEntry, certificateEntry = 1, 2
	take(4) // the magic number
	version := number()
	for entries := number(); ok && entries > 0; entries-- {
		kind, certs := number(), uint32(1)
		skipText() // the alias
		take(8)    // the time
		if kind == keyEntry {
			take(number())
			certs = number()
		} else if kind != certificateEntry {
			return false
		}
		for ; ok && certs > 0; certs-- {
			if version == 2 {
				skipText() // the type
			}
			take(number())
		}
	}
	return ok && (version == 1 || version == 2) && len(data) >= sha1.Size
}
