// Package keystore reads the key stores and trust stores of Kafka: JKS, PKCS #12 and PEM. It tells
// them apart by content, because keytool has written PKCS #12 into files named .jks since Java 9.
// Its errors never contain a password or a key.
package keystore

import (
	"bytes"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// The errors for a password that is wrong or missing.
var (
	ErrStorePassword = errors.New("the store's password is wrong, or the file is damaged")
	ErrKeyPassword   = errors.New("the key's password is wrong")
)

// Key returns the private key of a store with its certificate chain. An empty keyPassword stands for
// the store's password.
func Key(data []byte, storePassword, keyPassword string) (*tls.Certificate, error) {
	c, err := decode(data, request{storePassword, keyPassword, true})
	if err != nil {
		return nil, err
	}
	key, ok := c.key.(crypto.Signer)
	if !ok {
		return nil, errors.New("it contains no private key")
	}
	public, _ := key.Public().(interface{ Equal(crypto.PublicKey) bool })
	i := slices.IndexFunc(c.certs, func(cert *x509.Certificate) bool { return public != nil && public.Equal(cert.PublicKey) })
	if i < 0 {
		return nil, errors.New("it contains no certificate for its private key")
	}
	result := &tls.Certificate{PrivateKey: key, Leaf: c.certs[i]}
	// A store holds its certificates in any order, and often holds some that are not in the chain.
	for i >= 0 && len(result.Certificate) < maxChain {
		cert := c.certs[i]
		result.Certificate = append(result.Certificate, cert.Raw)
		c.certs = slices.DeleteFunc(c.certs, cert.Equal)
		i = slices.IndexFunc(c.certs, func(issuer *x509.Certificate) bool {
			ids := len(cert.AuthorityKeyId) > 0 && len(issuer.SubjectKeyId) > 0
			return !bytes.Equal(cert.RawIssuer, cert.RawSubject) && bytes.Equal(cert.RawIssuer, issuer.RawSubject) &&
				(!ids || bytes.Equal(cert.AuthorityKeyId, issuer.SubjectKeyId))
		})
	}
	return result, nil
}

// Trusted returns the certificates of a trust store.
func Trusted(data []byte, password string) ([]*x509.Certificate, error) {
	c, err := decode(data, request{storePassword: password})
	if err == nil && len(c.certs) == 0 {
		err = errors.New("it contains no certificate")
	}
	return c.certs, err
}

const maxChain = 10

// timeLimit bounds the decoding of a store, which chooses the cost of checking its password.
const timeLimit = 20 * time.Second

type request struct {
	storePassword, keyPassword string
	key                        bool // decrypt the private key
}

type content struct {
	key   any
	certs []*x509.Certificate
}

func decode(data []byte, r request) (content, error) {
	var read func([]byte, request) (content, error)
	switch {
	case bytes.HasPrefix(data, []byte{0xfe, 0xed, 0xfe, 0xed}):
		read = readJKS
	case len(data) > 1 && data[0] == 0x30 && data[1] >= 0x80: // an ASN.1 sequence
		read = readPKCS12
	case bytes.Contains(ASCII(data), []byte("-----BEGIN ")):
		read = readPEM
	default:
		return content{}, errors.New("it is not a JKS, PKCS #12 or PEM store")
	}
	var c content
	done := make(chan error, 1)
	go func() {
		var err error
		defer func() {
			if recover() != nil { // the libraries trust some lengths in the file
				err = errDamaged
			}
			done <- err
		}()
		c, err = read(data, r)
	}()
	select {
	case err := <-done:
		return c, explain(err)
	case <-time.After(timeLimit):
		return content{}, fmt.Errorf("decrypting it takes more than %v", timeLimit)
	}
}

var errDamaged = errors.New("the file is damaged")

// explain replaces the error for a DSA key, which older releases of keytool generate by default.
func explain(err error) error {
	if err != nil && strings.Contains(err.Error(), "1.2.840.10040.4.1") {
		return errors.New("its key is a DSA key, which is not supported; generate one with keytool -keyalg RSA")
	}
	return err
}
