package keystore

import (
	"bytes"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// ASCII drops every byte that is not ASCII text. That decodes PEM in UTF-16 or with a byte order mark.
func ASCII(data []byte) []byte {
	return bytes.Map(func(r rune) rune {
		if r == 0 || r > '~' {
			return -1
		}
		return r
	}, data)
}

// pemBlock does not need line breaks, which a properties file removes.
var pemBlock = regexp.MustCompile(`(?s)-----BEGIN ([A-Z0-9 ]{1,40})-----(.*?)-----END `)

func readPEM(data []byte, r request) (c content, err error) {
	var kind string
	var key []byte
	for _, m := range pemBlock.FindAllStringSubmatch(string(ASCII(data)), -1) {
		der, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(m[2]), ""))
		switch isKey := r.key && kind == "" && strings.HasSuffix(m[1], "PRIVATE KEY"); {
		case !isKey && m[1] != "CERTIFICATE":
		case isKey && strings.Contains(m[2], "DEK-Info"):
			return c, errors.New("its key has OpenSSL's old encryption, which Kafka cannot read either; convert it with openssl pkcs8 -topk8")
		case err != nil:
			return c, fmt.Errorf("its %s is not valid base64", m[1])
		case isKey:
			kind, key = m[1], der
		default:
			cert, err := x509.ParseCertificate(der)
			if err != nil {
				return c, err
			}
			c.certs = append(c.certs, cert)
		}
	}
	switch {
	case kind == "":
	case len(c.certs) == 0:
		err = errors.New("it contains no certificate")
	case kind == "ENCRYPTED PRIVATE KEY":
		c.key, err = decryptKey(key, c.certs[0], r.keyPassword)
	case kind == "RSA PRIVATE KEY":
		c.key, err = x509.ParsePKCS1PrivateKey(key)
	case kind == "EC PRIVATE KEY":
		c.key, err = x509.ParseECPrivateKey(key)
	default:
		c.key, err = x509.ParsePKCS8PrivateKey(key)
	}
	return c, err
}
