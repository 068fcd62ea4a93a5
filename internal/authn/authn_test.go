package authn

import (
	"crypto/tls"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/listener"
)

func realm(o Options, config map[string]string) (*Realm, error) {
	at := listener.Addr{Host: "127.0.0.1"}
	return NewRealm(o, []listener.Listener{
		{Name: "A", Protocol: listener.SSL, Bind: at},
		{Name: "B", Protocol: listener.SASLSSL, Bind: at},
		{Name: "C", Protocol: listener.SASLPlaintext, Bind: at},
	}, config, nil)
}

func TestListenerPrefixOverridesSetting(t *testing.T) {
	r, err := realm(Options{}, map[string]string{
		"ssl.client.auth":                                 "required",
		"listener.name.b.ssl.enabled.protocols":           "TLSv1.2",
		"sasl.enabled.mechanisms":                         "PLAIN,OAUTHBEARER",
		"listener.name.c.sasl.enabled.mechanisms":         "SCRAM-SHA-512",
		"connections.max.reauth.ms":                       "1000",
		"listener.name.b.plain.connections.max.reauth.ms": "0",
	})
	require.NoError(t, err)
	a, b, c := r.Policies[0], r.Policies[1], r.Policies[2]
	require.True(t, a.RequiresCertificate())
	require.False(t, b.RequiresCertificate())
	require.Zero(t, a.TLSConfig().MaxVersion)
	require.EqualValues(t, tls.VersionTLS12, b.TLSConfig().MaxVersion)
	require.Equal(t, map[string]time.Duration{"PLAIN": 0, "OAUTHBEARER": time.Second}, b.SASL.MaxLifetime)
	require.Equal(t, []string{"SCRAM-SHA-512"}, c.SASL.Mechanisms)

	require.False(t, r.Unused("listener.name.a.ssl.client.auth"))
	require.True(t, r.Unused("listener.name.c.ssl.client.auth"))
	require.True(t, r.Unused("listener.name.d.plain.sasl.jaas.config"))
}

func TestBadSettingsAreNamed(t *testing.T) {
	for name, value := range map[string]string{
		"sasl.enabled.mechanisms": "PLAIN,GSSAPI", "sasl.jaas.config": "x", "ssl.enabled.protocols": "SSLv3", "ssl.principal.mapping.rules": "RULE:",
	} {
		_, err := realm(Options{}, map[string]string{name: value})
		require.ErrorContains(t, err, name)
	}
}

func TestRejectionsAreCountedAndBounded(t *testing.T) {
	var r Rejections
	for i := range 2 * maxRejections {
		require.True(t, r.Add(fmt.Sprint(i)))
	}
	require.False(t, r.Add("150"))
	require.Len(t, r.List(), maxRejections)
	require.Equal(t, []string{"150 (2 times)", "199"}, r.List()[:2])
}
