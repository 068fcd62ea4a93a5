package fakekafka

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/security/authn"
)

// User requires clients to authenticate with SASL, and adds a user for the mechanisms PLAIN,
// SCRAM-SHA-256 and SCRAM-SHA-512. Its principal is "User:" followed by the name.
// Give the option once per user; a later password replaces an earlier one, with a warning. The
// test's own calls, and scripted members, need no credentials.
//
//go:noinline
func User(name, password string) Option {
	return embeddedOnly("User", core.Option(func(o *core.Options) error {
		if err := authn.CheckUser(name, password); err != nil {
			return fmt.Errorf("User(%q): %w", name, err)
		}
		o.Broker.Security.AddUser(name, password)
		return nil
	}))
}

// OAuthValidator checks a client's bearer token and SASL extensions. It returns the user name and
// the wall-clock time at which the session expires, or the zero time for never. An error rejects
// the client and is logged, without the token. It may be called concurrently.
type OAuthValidator func(token string, extensions map[string]string) (user string, expires time.Time, err error)

// OAuthBearer requires clients to authenticate with SASL, and enables the mechanism OAUTHBEARER.
// A nil validator accepts any unsigned JWT with the claims sub and exp, as Kafka does by default.
//
//go:noinline
func OAuthBearer(validate OAuthValidator) Option {
	return embeddedOnly("OAuthBearer", core.Option(func(o *core.Options) error {
		o.Broker.Security.OAuth = true
		o.Broker.Security.Validator = (func(string, map[string]string) (string, time.Time, error))(validate)
		return nil
	}))
}

// RequiresAuthentication reports whether any listener requires SASL or a client certificate, or
// ACLs restrict what clients may do.
func (k *Cluster) RequiresAuthentication() bool {
	if k.embeddedNow().Authorizer != nil {
		return true
	}
	return k.embeddedNow().Security.Realm.Any(func(p *authn.Policy) bool { return p.SASL != nil || p.RequiresCertificate() })
}

// UserHandle controls the credentials and SASL sessions of one user.
type UserHandle struct {
	k    *Cluster
	name string
}

// User returns the handle of a user, by its name without the prefix "User:".
func (k *Cluster) User(name string) *UserHandle { return &UserHandle{k, name} }

// SetPassword creates the user or replaces its password, for PLAIN and SCRAM. As in Kafka, open
// sessions continue; see [UserHandle.ExpireSessions].
func (u *UserHandle) SetPassword(password string) error {
	u.k.helper.Helper()
	err := u.k.embedded().Security.SetPassword(u.name, password)
	return u.k.reportError(fmt.Sprintf("SetPassword of user %q", u.name), err)
}

// Revoke removes the user's password, SCRAM credentials and delegation tokens. As in Kafka, open
// sessions continue; see [UserHandle.ExpireSessions]. OAUTHBEARER is up to the validator.
func (u *UserHandle) Revoke() error {
	u.k.helper.Helper()
	return u.k.reportError(fmt.Sprintf("Revoke of user %q", u.name), u.k.embedded().Security.Revoke(u.name))
}

// ExpireSessions ends the lifetime of the user's open SASL sessions. The broker closes each
// connection at its next request, unless that request re-authenticates. It is an error if the user
// has no session.
func (u *UserHandle) ExpireSessions() error {
	u.k.helper.Helper()
	err := u.k.embedded().Security.ExpireSessions(u.name)
	return u.k.reportError(fmt.Sprintf("ExpireSessions of user %q", u.name), err)
}
