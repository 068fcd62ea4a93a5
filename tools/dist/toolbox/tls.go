package main

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"

	"github.com/fakekafka/fakekafka/internal/security/keystore"
	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

// tlsConfig converts a Java client's ssl properties.
func tlsConfig(values map[string]string) (*tls.Config, error) {
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	if values["ssl.truststore.location"] == "" {
		return nil, errors.New("ssl.truststore.location must name a file with the broker's CA; the image trusts no CA by default")
	}
	if values["ssl.keystore.key"] != "" {
		return nil, errors.New("ssl.keystore.key is not supported; use ssl.keystore.location")
	}
	trusted, err := readStore(values["ssl.truststore.location"], func(data []byte) ([]*x509.Certificate, error) {
		return keystore.Trusted(data, values["ssl.truststore.password"])
	})
	if err != nil {
		return nil, err
	}
	for _, c := range trusted {
		config.RootCAs.AddCert(c)
	}
	if path := values["ssl.keystore.location"]; path != "" {
		own, err := readStore(path, func(data []byte) (*tls.Certificate, error) {
			return keystore.Key(data, values["ssl.keystore.password"], values["ssl.key.password"])
		})
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{*own}
	}
	if algorithm, ok := values["ssl.endpoint.identification.algorithm"]; ok && algorithm == "" {
		// Check the chain but not the host name. Go can skip only both.
		config.InsecureSkipVerify = true
		config.VerifyConnection = func(s tls.ConnectionState) error {
			opts := x509.VerifyOptions{Roots: config.RootCAs, Intermediates: x509.NewCertPool()}
			for _, c := range s.PeerCertificates[1:] {
				opts.Intermediates.AddCert(c)
			}
			if _, err := s.PeerCertificates[0].Verify(opts); err != nil {
				return &tls.CertificateVerificationError{UnverifiedCertificates: s.PeerCertificates, Err: err}
			}
			return nil
		}
	}
	return config, nil
}

func readStore[T any](path string, decode func([]byte) (T, error)) (content T, err error) {
	data, err := textfile.Read(path, maxFileMiB)
	if err != nil {
		return content, err
	}
	if content, err = decode(data); err != nil {
		return content, fmt.Errorf("%s: %w", path, err)
	}
	return content, nil
}
