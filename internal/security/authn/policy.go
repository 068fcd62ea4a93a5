package authn

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/security/certs"
	"github.com/fakekafka/fakekafka/internal/security/jaas"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// Timeout is the wall-clock time in which a new connection must complete TLS and SASL.
const Timeout = 30 * time.Second

// Policy is how one listener authenticates clients. It does not change.
type Policy struct {
	listener.Listener

	SASL         *sasl.Server  // nil: the listener does not use SASL
	OptionalSASL *sasl.Server  // instead of SASL, for the clients that send a handshake; may be nil
	FrameLimit   int32         // before SASL authentication
	FailureDelay time.Duration // before a failed SASL authentication is reported

	certs      *certs.Store
	identity   certs.Identity
	configured tls.ClientAuthType // by MutualTLS or ssl.client.auth
	clientAuth tls.ClientAuthType // that of the user's tls.Config, or else configured
	versions   []uint16           // empty: Go's defaults
	rules      certs.Rules
}

func (p *Policy) configureTLS(r *Realm, o Options, s settings) (err error) {
	p.certs, p.identity = r.Certs, o.ListenerTLS[p.Name]
	if err := r.Certs.Trust(p.identity); err != nil {
		return err
	}
	key, given := s.find("ssl.client.auth")
	auth, own := given, strings.HasPrefix(key, s.prefix)
	if !own && o.MutualTLS {
		auth = "required"
	} else if !own && p.Protocol.SASL() { // Kafka applies only the prefixed setting to SASL_SSL (KIP-684)
		auth = ""
	}
	switch auth {
	case "required":
		p.configured = tls.RequireAndVerifyClientCert
	case "requested":
		p.configured = tls.VerifyClientCertIfGiven
	}
	p.clientAuth = p.configured
	if o.TLSConfig != nil {
		p.clientAuth = cmp.Or(o.TLSConfig.ClientAuth, p.configured)
	}
	asksForCertificate := given == "required" || given == "requested"
	if asksForCertificate && p.clientAuth == tls.NoClientCert { // only for lack of the prefix
		r.prefixed[key] = append(r.prefixed[key], s.prefix+key)
	}
	s.useIf(p.RequiresCertificate() == (given == "required") && (p.clientAuth == tls.NoClientCert) == (given == "none"), key)
	for _, name := range listener.List(s.use("ssl.enabled.protocols")) {
		i := slices.Index([]string{"TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"}, name)
		if i < 0 {
			return fmt.Errorf("config ssl.enabled.protocols: unknown protocol %q; use TLSv1.2 or TLSv1.3", name)
		}
		p.versions = append(p.versions, tls.VersionTLS10+uint16(i))
	}
	key, rules := s.find("ssl.principal.mapping.rules")
	s.useIf(!p.Protocol.SASL() && p.clientAuth != tls.NoClientCert, key)
	if p.rules, err = certs.ParseRules(rules); err != nil {
		return fmt.Errorf("config ssl.principal.mapping.rules: %w", err)
	}
	return nil
}

func (p *Policy) configureSASL(r *Realm, o Options, s settings, clock func() int64) error {
	mechanisms, err := mechanisms(s.use("sasl.enabled.mechanisms"), o)
	if err != nil {
		return fmt.Errorf("config sasl.enabled.mechanisms: %w", err)
	}
	p.FrameLimit = int32(number(s.use("sasl.server.max.receive.size"), 512<<10))
	p.FailureDelay = sasl.Millis(number(s.use("connection.failed.authentication.delay.ms"), 100))
	p.SASL = &sasl.Server{
		Listener: p.Name, Mechanisms: mechanisms, MaxLifetime: map[string]time.Duration{},
		Users: &r.Users, Tokens: r.Tokens, TokenClock: clock, Validate: o.Validator, Release: o.Release,
	}
	for _, m := range mechanisms {
		const name = "connections.max.reauth.ms"
		p.SASL.MaxLifetime[m] = sasl.Millis(number(s.use(strings.ToLower(m)+"."+name, name), 0))
	}
	if err := p.configureJAAS(r, s); err != nil {
		return fmt.Errorf("config sasl.jaas.config: %w", err)
	}
	return nil
}

// configureJAAS reads the PLAIN users and the options of the default OAUTHBEARER validator.
func (p *Policy) configureJAAS(r *Realm, s settings) error {
	enabled := func(mechanism string) bool { return slices.Contains(p.SASL.Mechanisms, mechanism) }
	if key, text := s.find("plain.sasl.jaas.config", "sasl.jaas.config"); text != "" {
		module, err := jaas.ParseConfig(text)
		if err != nil {
			return err
		}
		users := module.Users()
		for user, password := range users {
			r.Users.SetPlain(p.Name, user, password)
		}
		s.useIf(enabled(sasl.Plain) && len(users) > 0, key)
	}
	// Kafka needs an entry for each mechanism. Its own login to other brokers needs no warning.
	for _, m := range []string{sasl.ScramSHA256, sasl.ScramSHA512} {
		key, text := s.find(strings.ToLower(m) + ".sasl.jaas.config")
		module, err := jaas.ParseConfig(text)
		s.useIf(enabled(m) && err == nil && len(module.Users()) == 0, key)
	}
	key, text := s.find("oauthbearer.sasl.jaas.config")
	module, err := jaas.ParseConfig(text)
	effective := enabled(sasl.OAuthBearer) && err == nil
	for name := range module.Options {
		effective = effective && (strings.HasPrefix(name, "unsecuredLogin") || strings.HasPrefix(name, "unsecuredValidator") && p.SASL.Validate == nil)
	}
	s.useIf(effective, key)
	p.SASL.JWT, err = sasl.ConfigureJWT(module.Options)
	return err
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
	case len(o.Users)+len(o.Accounts) == 0:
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
	return p.certs.ServerConfig(p.identity, p.configured, p.versions...)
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
