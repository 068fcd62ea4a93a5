package keystore

import (
	"bytes"
	"cmp"
	"crypto/hmac"
	"crypto/sha1"
	"crypto/x509"
	"encoding/asn1"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"

	"software.sslmate.com/src/go-pkcs12"
)

// readPKCS12 uses one password for the store and its key, as keytool and openssl do.
func readPKCS12(data []byte, r request) (c content, err error) {
	password := cmp.Or(r.storePassword, r.keyPassword)
	if !r.key {
		if c.certs, err = pkcs12.DecodeTrustStore(data, password); err == nil {
			return c, nil
		}
	}
	// A key store often serves as its own trust store.
	key, first, others, err := pkcs12.DecodeChain(data, password)
	switch {
	case err == nil:
		return content{key, append([]*x509.Certificate{first}, others...)}, nil
	case errors.Is(err, pkcs12.ErrIncorrectPassword):
		return c, ErrStorePassword
	case strings.Contains(err.Error(), "exactly one key bag"):
		return c, errors.New("it contains several private keys; remove the others with keytool -delete")
	case strings.Contains(err.Error(), "private key missing") && !r.key:
		return c, errors.New("it contains no certificate that Java trusts; add them with keytool -importcert")
	case strings.Contains(err.Error(), "private key missing"):
		return c, nil
	case strings.Contains(err.Error(), "error reading P12 data"):
		return c, fmt.Errorf("%w, or is not a PKCS #12 store", errDamaged)
	}
	return c, err
}

// decryptKey decrypts a PKCS #8 key. The PKCS #12 library implements all the ciphers that Kafka
// accepts, but only inside a store, so this function puts the key and a certificate into one
// (RFC 7292).
func decryptKey(encrypted []byte, cert *x509.Certificate, password string) (any, error) {
	marshal := func(value any) []byte {
		der, _ := asn1.Marshal(value) // it fails only for types that are not used here
		return der
	}
	sequence := func(parts ...[]byte) []byte {
		return marshal(asn1.RawValue{Tag: asn1.TagSequence, IsCompound: true, Bytes: slices.Concat(parts...)})
	}
	typed := func(value []byte, id ...int) []byte {
		return sequence(marshal(append(asn1.ObjectIdentifier{1, 2, 840, 113549, 1}, id...)),
			marshal(asn1.RawValue{Class: asn1.ClassContextSpecific, IsCompound: true, Bytes: value}))
	}
	keyBag := typed(encrypted, 12, 10, 1, 2)
	certBag := typed(typed(marshal(cert.Raw), 9, 22, 1), 12, 10, 1, 3)
	safe := sequence(typed(marshal(sequence(keyBag, certBag)), 7, 1))

	// With no salt and one iteration, the key of the MAC is one hash of a constant and the password.
	var text []byte
	for _, unit := range utf16.Encode([]rune(password + "\x00")) {
		text = append(text, byte(unit>>8), byte(unit))
	}
	const block, macPurpose = sha1.BlockSize, 3
	padded := bytes.Repeat(text, block)[:(len(text)+block-1)/block*block]
	macKey := sha1.Sum(append(bytes.Repeat([]byte{macPurpose}, block), padded...))
	mac := hmac.New(sha1.New, macKey[:])
	mac.Write(safe)
	digest := sequence(sequence(marshal(asn1.ObjectIdentifier{1, 3, 14, 3, 2, 26})), marshal(mac.Sum(nil)))

	key, _, _, err := pkcs12.DecodeChain(sequence(marshal(3), typed(marshal(safe), 7, 1), sequence(digest, marshal([]byte{}))), password)
	if err != nil && !strings.Contains(err.Error(), "not supported") && explain(err) == err {
		return nil, ErrKeyPassword // a wrong password yields arbitrary bytes
	}
	return key, err
}
