// Package authn decides how each listener authenticates its clients, from options and Kafka's
// settings, and records the clients that were rejected.
package authn

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/security/certs"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// Anonymous is the principal of a client that did not authenticate.
const Anonymous = "User:ANONYMOUS"

// Options are the security options of a cluster.
type Options struct {
	TLS         bool
	TLSConfig   *tls.Config // may be nil
	MutualTLS   bool
	ListenerTLS map[string]certs.Identity // by the name of the listener
	CADir       string                    // where the generated CA is kept; may be empty
	CA          []byte                    // from Store.ExportCA; replaces the generated CA; excludes CADir
	Users       map[string]string         // passwords by user
	OAuth       bool
	Validator   sasl.Validator // nil: sasl.UnsecuredJWT
	Release     *release.Release

	// Binds are the addresses that single brokers bind in place of the first listener's.
	Binds []listener.Addr
	// Replaced lists the users whose password AddUser has changed.
	Replaced []string
	// Accounts are like Users, but each is valid for one mechanism. An account replaces the password
	// that Users or an earlier account has for its mechanism.
	Accounts []Account
	// OptionalSASL lets a client log in on a listener that does not require it. Accounts then do
	// not ask for a SASL listener.
	OptionalSASL bool
}

// Account is a user's password for PLAIN or for one SCRAM mechanism.
type Account struct{ Mechanism, User, Password string }

// AddUser sets a user's password for PLAIN and both SCRAM mechanisms.
func (o *Options) AddUser(name, password string) {
	if old, ok := o.Users[name]; ok && old != password && !slices.Contains(o.Replaced, name) {
		o.Replaced = append(o.Replaced, name)
	}
	if o.Users == nil {
		o.Users = map[string]string{}
	}
	o.Users[name] = password
}

// SASL reports whether an option asks for SASL.
func (o Options) SASL() bool {
	return len(o.Users) > 0 || o.OAuth || len(o.Accounts) > 0 && !o.OptionalSASL
}

// Realm is the security state that all brokers of a cluster share. It is safe for concurrent use.
type Realm struct {
	Users      sasl.Users
	Tokens     *sasl.Tokens // nil without delegation.token.secret.key
	Certs      *certs.Store // nil without a TLS listener
	Policies   []*Policy    // one per listener, in order
	Rejections Rejections

	ignored  []string            // see ignoredSettings
	prefixed map[string][]string // see PrefixedForms
}

// NewRealm sets up the listeners. config holds broker settings whose types have been checked.
// clock returns the Unix milliseconds by which delegation tokens expire.
func NewRealm(o Options, listeners []listener.Listener, config map[string]string, clock func() int64) (*Realm, error) {
	r, used := &Realm{prefixed: map[string][]string{}}, map[string]bool{}
	for user, password := range o.Users {
		r.Users.SetPassword(user, password)
	}
	for _, a := range o.Accounts {
		r.Users.SetMechanism(a.Mechanism, a.User, a.Password)
	}
	if secret := strings.TrimSpace(cmp.Or(config["delegation.token.secret.key"], config["delegation.token.master.key"])); secret != "" {
		const day = 24 * 60 * 60 * 1000
		r.Tokens = sasl.NewTokens(secret, number(config["delegation.token.max.lifetime.ms"], 7*day), number(config["delegation.token.expiry.time.ms"], day))
	}
	for _, l := range listeners {
		p := &Policy{Listener: l}
		s := settings{config, "listener.name." + strings.ToLower(l.Name) + ".", used}
		var err error
		if l.Protocol.TLS() && r.Certs == nil {
			r.Certs, err = certs.NewStore(o.TLSConfig, hosts(listeners, o.Binds))
		}
		if err == nil && l.Protocol.TLS() {
			err = p.configureTLS(r, o, s)
		}
		if err == nil && (l.Protocol.SASL() || o.OptionalSASL) {
			err = p.configureSASL(r, o, s, clock)
		}
		if !l.Protocol.SASL() {
			p.SASL, p.OptionalSASL = nil, p.SASL
		}
		if err != nil {
			return nil, fmt.Errorf("listener %s: %w", l.Name, err)
		}
		r.Policies = append(r.Policies, p)
	}
	r.ignored = ignoredSettings(config, used)
	if r.Certs != nil && o.CA != nil {
		return r, r.Certs.ImportCA(o.CA)
	}
	if r.Certs != nil && o.CADir != "" {
		return r, r.Certs.LoadCA(o.CADir)
	}
	return r, nil
}

// number parses a checked setting. It returns fallback for one that is not set.
func number(value string, fallback int64) int64 {
	if n, err := strconv.ParseInt(strings.TrimSpace(value), 10, 64); err == nil {
		return n
	}
	return fallback
}

// hosts returns the names by which clients may reach the TLS listeners.
func hosts(listeners []listener.Listener, brokerBinds []listener.Addr) (names []string) {
	var binds []listener.Addr
	if listeners[0].Protocol.TLS() {
		binds = slices.Clone(brokerBinds)
	}
	for _, l := range listeners {
		if l.Protocol.TLS() {
			names, binds = append(names, l.Endpoint().Host), append(binds, l.Bind)
		}
	}
	if slices.ContainsFunc(binds, listener.Addr.Wildcard) {
		names = append(names, machineNames()...)
	}
	for _, bind := range binds {
		if !bind.Wildcard() {
			names = append(names, bind.Host)
		}
	}
	return names
}

// machineNames returns those names and addresses of this machine that can be determined.
func machineNames() []string {
	names := []string{"host.docker.internal"}
	if name, _ := os.Hostname(); name != "" && !strings.ContainsFunc(name, func(r rune) bool { return r > '~' }) {
		names = append(names, name)
	}
	addrs, _ := net.InterfaceAddrs()
	for _, a := range addrs {
		if n, ok := a.(*net.IPNet); ok {
			names = append(names, n.IP.String())
		}
	}
	return names
}

// Any reports whether any listener's policy satisfies a condition.
func (r *Realm) Any(condition func(*Policy) bool) bool {
	return slices.ContainsFunc(r.Policies, condition)
}

// CheckUser returns an error if a name and a password cannot be sent with every mechanism.
func CheckUser(name, password string) error {
	if name == "" || password == "" || strings.Contains(name+password, "\x00") {
		return errors.New("the name and the password must not be empty or contain a NUL byte")
	}
	return nil
}

// SetPassword creates a user or replaces its credentials.
func (r *Realm) SetPassword(name, password string) error {
	if !r.Any(func(p *Policy) bool { return p.SASL != nil || p.OptionalSASL != nil }) {
		return errors.New("no listener uses SASL; start the cluster with the option User(name, password)")
	}
	if err := CheckUser(name, password); err != nil {
		return err
	}
	r.Users.SetPassword(name, password)
	return nil
}

// Revoke removes a user's credentials and the delegation tokens that it owns.
func (r *Realm) Revoke(name string) error {
	hadTokens := r.Tokens != nil && r.Tokens.Remove(func(t sasl.Token) bool { return t.Owner == "User:"+name })
	if !r.Users.Remove(name) && !hadTokens {
		return errors.New("the user has no password, SCRAM credential or delegation token")
	}
	return nil
}
