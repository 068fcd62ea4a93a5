package certs

import (
	"crypto/x509"
	"encoding/hex"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// testdata/Principals.java wrote the expected values with Java 17 and Kafka 4.3.1.
func TestPrincipalsMatchJava(t *testing.T) {
	table, err := os.ReadFile("testdata/principals.tsv")
	require.NoError(t, err)
	s := newStore(t, nil)
	subjectOf := func(name string) string {
		c, err := s.ClientCertificate(name)
		require.NoError(t, err, name)
		return Subject(c.Leaf)
	}
	for line := range strings.Lines(string(table)) {
		fields := strings.Split(strings.TrimRight(line, "\r\n"), "\t")
		for i := range fields {
			fields[i], err = url.PathUnescape(fields[i])
			require.NoError(t, err)
		}
		input, want := fields[1], fields[len(fields)-1]
		switch fields[0] {
		case "name":
			require.Equal(t, want, subjectOf(input), line)
			require.Equal(t, want, subjectOf(want), "a principal names itself")
		case "der":
			der, err := hex.DecodeString(input)
			require.NoError(t, err)
			require.Equal(t, want, Subject(&x509.Certificate{RawSubject: der}), line)
		default:
			rules, err := ParseRules(input)
			require.NoError(t, err, line)
			got, ok := rules.Apply(subjectOf(fields[2]))
			if !ok {
				got = "no match"
			}
			require.Equal(t, want, got, line)
		}
	}
}
