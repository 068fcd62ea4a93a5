package certs

import (
	"bytes"
	"crypto/x509"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// startIn does what the command does with its TLS directory, and returns the warnings.
func startIn(t *testing.T, dir string) (*Store, string) {
	var log strings.Builder
	s := newStore(t, nil)
	require.NoError(t, s.LoadCA(dir))
	require.NoError(t, s.SaveCA(dir, slog.New(slog.NewTextHandler(&log, nil))))
	_, err := s.WriteFiles(dir, "client")
	require.NoError(t, err)
	return s, log.String()
}

func TestKeptCA(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	first, warnings := startIn(t, dir)
	require.Empty(t, warnings)
	// A checkout on Windows changes line endings, and a copy changes modes.
	for _, name := range []string{caKeyFile, "ca.pem", "client-key.pem", "client-keystore.pem"} {
		path := filepath.Join(dir, name)
		data, err := os.ReadFile(path)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(path, bytes.ReplaceAll(data, []byte("\n"), []byte("\r\n")), 0o600))
		require.NoError(t, os.Chmod(path, 0o644))
	}
	second, warnings := startIn(t, dir)
	require.Empty(t, warnings)
	_, err := served(second).Leaf.Verify(x509.VerifyOptions{Roots: first.ClientConfig().RootCAs, DNSName: "kafka.test"})
	require.NoError(t, err)
	require.NoError(t, verify(second, "localhost"))
	for _, name := range []string{caKeyFile, "client-key.pem", "client-keystore.pem"} {
		info, err := os.Stat(filepath.Join(dir, name))
		require.NoError(t, err)
		require.True(t, info.Mode().Perm() == 0o600 || runtime.GOOS == "windows", name)
	}

	require.NoError(t, os.Remove(filepath.Join(dir, caKeyFile)))
	third, warnings := startIn(t, dir)
	require.Contains(t, warnings, "replacing a CA whose key was not kept")
	require.NotEqual(t, first.TrustedPEM(), third.TrustedPEM())
}

func TestUnusableCAIsReportedAndKept(t *testing.T) {
	export := func(change func(*Store)) []byte {
		s := newStore(t, nil)
		change(s)
		data, err := s.ExportCA()
		require.NoError(t, err)
		return data
	}
	good := export(func(*Store) {})
	cut := bytes.Index(good, []byte("-----BEGIN CERTIFICATE"))
	for name, data := range map[string][]byte{
		"empty": nil, "truncated": good[:len(good)-100], "no key": good[cut:], "no certificate": good[:cut],
		"another key": slices.Concat(export(func(*Store) {})[:cut], good[cut:]),
		"not a CA":    export(func(s *Store) { s.ca = new(served(s)) }),
		"expired": export(func(s *Store) {
			template := caTemplate()
			template.NotAfter = time.Date(2020, 1, 2, 0, 0, 0, 0, time.UTC)
			var err error
			s.ca, err = issue(template, nil)
			require.NoError(t, err)
		}),
	} {
		dir := t.TempDir()
		path := filepath.Join(dir, caKeyFile)
		require.NoError(t, os.WriteFile(path, data, 0o600))
		s := newStore(t, nil)
		err := s.LoadCA(dir)
		require.ErrorContains(t, err, path, name)
		require.Equal(t, name == "expired", strings.Contains(err.Error(), "has expired (2020-01-02)"), name)
		require.Error(t, s.SaveCA(dir, slog.New(slog.DiscardHandler)), name)
		after, err := os.ReadFile(path)
		require.NoError(t, err)
		require.Equal(t, string(data), string(after), name)
	}
}

func TestSaveCALeavesForeignDirectoryUnchanged(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "ca.pem"), []byte("the user's CA"), 0o600))
	require.ErrorContains(t, newStore(t, nil).SaveCA(dir, slog.New(slog.DiscardHandler)), "not written by fakekafka")
	require.NoFileExists(t, filepath.Join(dir, caKeyFile))
}
