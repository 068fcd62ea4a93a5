package persist

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/broker/security"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/security/certs"
)

func TestUnusableStoredCA(t *testing.T) {
	public, key, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{IsCA: true, BasicConstraintsValid: true, NotAfter: time.Unix(1e9, 0)}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	require.NoError(t, err)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	damaged := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}))
	expired := damaged + string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))

	restore := func(stored string) (after, warnings string, _ error) {
		dir, err := datadir.Open(t.TempDir(), datadir.Options{})
		require.NoError(t, err)
		defer dir.Close()
		datadir.Put(dir, datadir.Authorities, "", datadir.Authority{PEM: stored})
		store, err := certs.NewStore(nil, nil)
		require.NoError(t, err)
		var log strings.Builder
		m := &Manager{dir: dir, Deps: Deps{Security: &security.Manager{Realm: &authn.Realm{Certs: store}}}}
		m.Log = slog.New(slog.NewTextHandler(&log, nil))
		result := m.restoreCA()
		all, err := datadir.Read(dir, datadir.Authorities)
		require.NoError(t, err)
		return all[""].PEM, log.String(), result
	}
	after, _, err := restore(damaged)
	require.ErrorContains(t, err, "intact CA")
	require.Equal(t, damaged, after)

	after, warnings, err := restore(expired)
	require.NoError(t, err)
	require.Contains(t, warnings, "the CA has expired")
	_, warnings, err = restore(after)
	require.NoError(t, err)
	require.Empty(t, warnings)
}
