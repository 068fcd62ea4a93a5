package authn

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/certs"
	"github.com/fakekafka/fakekafka/internal/listener"
	"github.com/fakekafka/fakekafka/internal/sasl"
)

// Timeout is the wall-clock time in which a new connection must complete TLS and SASL.
const Timeout = 30 * time.Second

// Policy is how one listener authenticates clients. It does not change.
type Policy struct {
	listener.Listener

	SASL         *sasl.Server  // nil: the listener does not use SASL
	FrameLimit   int32         // before SASL authentication
	FailureDelay time.Duration // before a failed SASL authentication is reported

	certs      *certs.Store
	clientAuth tls.ClientAuthType
	versions   []uint16 // empty: Go's defaults
	rules      certs.Rules
}

func (p *Policy) configureTLS(r *Realm, o Options, config map[string]string) (err error) {
	p.certs = r.Certs
	auth, own := p.OwnSetting(config, "ssl.client.auth")
	if !own && o.MutualTLS {
		auth = "required"
	} else if !own && !p.Protocol.SASL() { // Kafka applies only the prefixed setting to SASL_SSL (KIP-684)
		auth, _ = p.Setting(config, "ssl.client.auth")
	}
	switch {
	case o.TLSConfig != nil && o.TLSConfig.ClientAuth != tls.NoClientCert:
		p.clientAuth = o.TLSConfig.ClientAuth
	case auth == "required":
		p.clientAuth = tls.RequireAndVerifyClientCert
	case auth == "requested":
		p.clientAuth = tls.VerifyClientCertIfGiven
	}
	enabled, _ := p.Setting(config, "ssl.enabled.protocols")
	for _, name := range listener.List(enabled) {
		i := slices.Index([]string{"TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"}, name)
		if i < 0 {
			return fmt.Errorf("config ssl.enabled.protocols: unknown protocol %q; use TLSv1.2 or TLSv1.3", name)
		}
		p.versions = append(p.versions, tls.VersionTLS10+uint16(i))
	}
	rules, _ := p.Setting(config, "ssl.principal.mapping.rules")
	if p.rules, err = certs.ParseRules(rules); err != nil {
		return fmt.Errorf("config ssl.principal.mapping.rules: %w", err)
	}
	return nil
}

func (p *Policy) configureSASL(r *Realm, o Options, config map[string]string, clock func() int64) error {
	setting := func(name string) string { value, _ := p.Setting(config, name); return value }
	mechanisms, err := mechanisms(setting("sasl.enabled.mechanisms"), o)
	if err != nil {
		return fmt.Errorf("config sasl.enabled.mechanisms: %w", err)
	}
	p.FrameLimit = int32(number(setting("sasl.server.max.receive.size"), 512<<10))
	p.FailureDelay = sasl.Millis(number(setting("connection.failed.authentication.delay.ms"), 100))
	p.SASL = &sasl.Server{
		Listener: p.Name, Mechanisms: mechanisms, MaxLifetime: map[string]time.Duration{},
		Users: &r.Users, Tokens: r.Tokens, TokenClock: clock, Validate: o.Validator,
	}
	if o.Validator == nil {
		p.SASL.Validate = sasl.UnsecuredJWT
	}
	for _, m := range mechanisms {
		const name = "connections.max.reauth.ms"
		p.SASL.MaxLifetime[m] = sasl.Millis(number(cmp.Or(setting(strings.ToLower(m)+"."+name), setting(name)), 0))
	}
	if jaas := cmp.Or(setting("plain.sasl.jaas.config"), setting("sasl.jaas.config")); jaas != "" {
		users, err := sasl.JAASUsers(jaas)
		if err != nil {
			return fmt.Errorf("config sasl.jaas.config: %w", err)
		}
		for user, password := range users {
			r.Users.SetPlain(p.Name, user, password)
		}
	}
	return nil
}

// mechanisms returns those of the setting, or else those that the options ask for.
func mechanisms(setting string, o Options) ([]string, error) {
	all := []string{sasl.Plain, sasl.ScramSHA256, sasl.ScramSHA512, sasl.OAuthBearer}
	given := listener.List(setting)
	for _, m := range given {
		if m == "GSSAPI" {
			return nil, errors.New("GSSAPI (Kerberos) is not supported; remove it")
		}
		if !slices.Contains(all, m) {
			return nil, fmt.Errorf("unknown mechanism %q; choose from %s", m, strings.Join(all, ", "))
		}
	}
	switch {
	case len(given) > 0:
		return given, nil
	case !o.OAuth:
		return all[:3], nil
	case len(o.Users) == 0:
		return all[3:], nil
	}
	return all, nil
}

// RequiresCertificate reports whether clients must present a TLS certificate.
func (p *Policy) RequiresCertificate() bool {
	return p.clientAuth == tls.RequireAnyClientCert || p.clientAuth == tls.RequireAndVerifyClientCert
}

// TLSConfig returns the configuration for one new connection of a TLS listener.
func (p *Policy) TLSConfig() *tls.Config {
	c := p.certs.ServerConfig(p.clientAuth)
	if len(p.versions) > 0 {
		c.MinVersion, c.MaxVersion = slices.Min(p.versions), slices.Max(p.versions)
	}
	return c
}

// Principal returns the principal of a connection after its TLS handshake.
func (p *Policy) Principal(state tls.ConnectionState) (string, error) {
	if len(state.PeerCertificates) == 0 || p.SASL != nil {
		return Anonymous, nil
	}
	name, ok := p.rules.Apply(certs.Subject(state.PeerCertificates[0]))
	if !ok {
		return "", fmt.Errorf("no rule of ssl.principal.mapping.rules matches the subject %q", name)
	}
	return "User:" + name, nil
}
