package authn

import (
	"crypto/tls"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/listener"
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
		require.True(t, r.Add("", fmt.Sprint(i)))
	}
	require.False(t, r.Add("", "150"))
	unscoped := func(scope string) bool { return scope == "" }
	require.Len(t, r.List(unscoped), maxRejections)
	require.Equal(t, []string{"150 (2 times)", "199"}, r.List(unscoped)[:2])
	require.True(t, r.Add("scope1-", "150"))
	require.NotContains(t, r.List(unscoped), "150")
}

func TestSettingsTakeEffectOrAreUnused(t *testing.T) {
	const oauth = "listener.name.c.oauthbearer.sasl.jaas.config"
	validator := Options{OAuth: true, Validator: func(string, map[string]string) (string, time.Time, error) { return "a", time.Time{}, nil }}
	for _, c := range []struct {
		o           Options
		name, value string
		unused      bool
	}{
		{Options{}, "ssl.client.auth", "requested", false},
		{Options{MutualTLS: true}, "ssl.client.auth", "required", false},
		{Options{MutualTLS: true}, "ssl.client.auth", "none", true},
		{Options{TLSConfig: &tls.Config{ClientAuth: tls.RequireAnyClientCert}}, "listener.name.a.ssl.client.auth", "requested", true},
		{Options{MutualTLS: true}, "ssl.principal.mapping.rules", "DEFAULT", false},
		{Options{}, "ssl.principal.mapping.rules", "DEFAULT", true},
		{Options{MutualTLS: true}, "listener.name.b.ssl.principal.mapping.rules", "DEFAULT", true},
		{Options{}, "listener.name.c.plain.sasl.enabled.mechanisms", "PLAIN", true},
		{Options{}, "listener.name.c.plain.connections.max.reauth.ms", "1", false},
		{Options{}, "listener.name.c.oauthbearer.connections.max.reauth.ms", "1", true},
		{Options{}, "listener.name.c.plain.sasl.jaas.config", `M required user_a="b";`, false},
		{Options{OAuth: true}, "listener.name.c.plain.sasl.jaas.config", `M required user_a="b";`, true},
		{Options{}, "sasl.jaas.config", `M required username="a" password="b";`, true},
		{Options{}, "listener.name.c.scram-sha-512.sasl.jaas.config", `M required username="a" password="b";`, false},
		{Options{}, "listener.name.c.scram-sha-512.sasl.jaas.config", `M required user_a="b";`, true},
		{Options{}, "listener.name.c.gssapi.sasl.jaas.config", `M required;`, true},
		{Options{OAuth: true}, oauth, `M required unsecuredValidatorRequiredScope="a";`, false},
		{validator, oauth, `M required unsecuredValidatorRequiredScope="a";`, true},
		{validator, oauth, `M required unsecuredLoginStringClaim_sub="a";`, false},
		{Options{OAuth: true}, oauth, `M required oauth.valid.issuer.uri="a";`, true},
		{Options{OAuth: true}, oauth, `x`, true},
		{Options{}, oauth, `M required;`, true},
	} {
		r, err := realm(c.o, map[string]string{c.name: c.value})
		require.NoError(t, err)
		require.Equal(t, c.unused, r.Unused(c.name), "%+v", c)
	}

	// Kafka applies ssl.client.auth to a SASL_SSL listener only with the listener's prefix.
	r, err := NewRealm(Options{}, []listener.Listener{{Name: "B", Protocol: listener.SASLSSL, Bind: listener.Addr{Host: "127.0.0.1"}}},
		map[string]string{"ssl.client.auth": "required"}, nil)
	require.NoError(t, err)
	require.True(t, r.Unused("ssl.client.auth"))
	_, err = realm(Options{OAuth: true}, map[string]string{oauth: `M required unsecuredValidatorAllowableClockSkewMs="-1";`})
	require.ErrorContains(t, err, "AllowableClockSkewMs")
}

func TestLoginUsesAMechanismOfTheUser(t *testing.T) {
	o := Options{Users: map[string]string{"ann": "all"}, Accounts: []Account{{"SCRAM-SHA-256", "ann", "one"}, {"SCRAM-SHA-512", "ann", "two"}}}
	for enabled, want := range map[string]Login{
		"PLAIN":               {Mechanism: "PLAIN", User: "ann", Password: "all"},
		"SCRAM-SHA-256":       {Mechanism: "SCRAM-SHA-256", User: "ann", Password: "one"},
		"PLAIN,SCRAM-SHA-512": {Mechanism: "SCRAM-SHA-512", User: "ann", Password: "two"},
	} {
		r, err := NewRealm(o, []listener.Listener{{Name: "A", Protocol: listener.SASLPlaintext}}, map[string]string{"sasl.enabled.mechanisms": enabled}, nil)
		require.NoError(t, err)
		got, err := r.Login(o, "")
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
}

func TestPrefixedForms(t *testing.T) {
	const plain, prefixed = "ssl.client.auth", "listener.name.b.ssl.client.auth"
	forms := func(o Options, config map[string]string) []string {
		r, err := NewRealm(o, []listener.Listener{{Name: "B", Protocol: listener.SASLSSL, Bind: listener.Addr{Host: "127.0.0.1"}}}, config, nil)
		require.NoError(t, err)
		return r.PrefixedForms(plain)
	}
	require.Equal(t, []string{prefixed}, forms(Options{}, map[string]string{plain: "requested"}))
	require.Empty(t, forms(Options{}, map[string]string{plain: "none"}))
	require.Empty(t, forms(Options{}, map[string]string{plain: "required", prefixed: "none"}))
	require.Empty(t, forms(Options{MutualTLS: true}, map[string]string{plain: "required"}))
}
