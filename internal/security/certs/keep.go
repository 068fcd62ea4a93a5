package certs

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// This file keeps the generated CA across restarts. Its methods run before clients can connect.

const (
	// caKeyFile holds the CA's key and certificate. Other tools write a ca-key.pem.
	caKeyFile   = "fakekafka-ca-key.pem"
	maxFileSize = 1 << 20
)

// ErrExpired means that a kept CA is no longer valid.
var ErrExpired = errors.New("the CA has expired")

// ExportCA returns the CA's key and certificate as PEM.
func (s *Store) ExportCA() ([]byte, error) {
	der, err := x509.MarshalPKCS8PrivateKey(s.ca.PrivateKey)
	return slices.Concat(encode("PRIVATE KEY", der), encode("CERTIFICATE", s.ca.Leaf.Raw)), err
}

// ImportCA replaces the CA with an exported one.
func (s *Store) ImportCA(data []byte) error {
	ca, err := tls.X509KeyPair(data, data)
	if err == nil {
		ca.Leaf, err = x509.ParseCertificate(ca.Certificate[0])
	}
	switch {
	case err != nil || ca.Leaf.CheckSignatureFrom(ca.Leaf) != nil:
		return errors.New("it does not hold an intact CA certificate with its key")
	case faketime.RealNow().After(ca.Leaf.NotAfter):
		return fmt.Errorf("%w (%s)", ErrExpired, ca.Leaf.NotAfter.Format(time.DateOnly))
	}
	s.ca, s.trusted[0] = &ca, ca.Leaf
	s.chooseClock()
	if s.generated {
		return s.generateBase()
	}
	return nil
}

// CAFile returns the file from which LoadCA has read the CA, or "".
func (s *Store) CAFile() string { return s.caFile }

// LoadCA imports the CA that SaveCA left in dir, if there is one.
func (s *Store) LoadCA(dir string) error {
	path := filepath.Join(dir, caKeyFile)
	data, err := readFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	if err := s.ImportCA(data); err != nil {
		return fmt.Errorf("%s: %w; restore the file, or remove it to get a new CA, which clients must then trust", path, err)
	}
	s.caFile = path
	_ = os.Chmod(path, 0o600) // a copy may have lost its mode; a mounted file may have another owner
	return nil
}

// SaveCA writes the CA into dir, unless LoadCA has found it there. It warns if WriteFiles is going
// to replace a ca.pem that holds another CA.
func (s *Store) SaveCA(dir string, log *slog.Logger) error {
	trusted, path := filepath.Join(dir, "ca.pem"), filepath.Join(dir, caKeyFile)
	old, err := readOwnFile(trusted)
	if err != nil {
		return err
	}
	if len(old) > 0 && !bytes.Contains(withoutSpace(old), withoutSpace(encode("CERTIFICATE", s.ca.Leaf.Raw))) {
		log.Warn("replacing a CA whose key was not kept; clients must load the new files", "file", trusted, "key", path)
	}
	if s.caFile != "" {
		return nil
	}
	data, err := s.ExportCA()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("another process has just created %s; start again to use it", path)
	} else if err != nil {
		return err
	}
	_, err = f.Write(append([]byte(marker), data...))
	if err = cmp.Or(err, f.Sync(), f.Close()); err != nil {
		_ = os.Remove(path) // no client has seen this CA yet
	}
	return err
}

func withoutSpace(text []byte) []byte { return bytes.Join(bytes.Fields(text), nil) }

// readFile reads a regular file of at most maxFileSize bytes.
func readFile(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > maxFileSize {
		return nil, fmt.Errorf("%s is not a regular file of at most 1 MiB; choose another directory", path)
	}
	return os.ReadFile(path)
}
