package authn

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// ErrSeveralUsers means that Login needs the name of a user.
var ErrSeveralUsers = errors.New("the cluster has several users")

// defaultUser is the identity of a client whose certificate or token can have any name.
const defaultUser = "client"

// Login is what a client needs to be accepted by a listener.
type Login struct {
	TLS            *tls.Config // nil without TLS
	CA             string      // the certificates that TLS trusts, as PEM
	Mechanism      string      // empty without SASL
	User, Password string      // with OAUTHBEARER, Password is the token
	NeedsToken     bool        // only the caller knows a token that the validator accepts
}

// Login returns credentials for the first listener. o must be the realm's options. An empty user
// selects the only one.
func (r *Realm) Login(o Options, user string) (Login, error) {
	var l Login
	p := r.Policies[0]
	subject := defaultUser
	switch {
	case p.SASL != nil:
		if err := r.saslLogin(&l, p, o, user); err != nil {
			return Login{}, err
		}
	case user == "":
	case p.Protocol.TLS() && p.clientAuth != tls.NoClientCert:
		subject = user
	default:
		return Login{}, fmt.Errorf("cannot log in as %q: listener %s uses neither SASL nor client certificates", user, p.Name)
	}
	if !p.Protocol.TLS() {
		return l, nil
	}
	l.TLS, l.CA = r.Certs.ClientConfig(), string(r.Certs.TrustedPEM())
	if p.RequiresCertificate() || p.SASL == nil && user != "" {
		cert, err := r.Certs.ClientCertificate(subject)
		if err != nil {
			return Login{}, err
		}
		l.TLS.Certificates = []tls.Certificate{*cert}
	}
	return l, nil
}

func (r *Realm) saslLogin(l *Login, p *Policy, o Options, user string) error {
	// A revoked user keeps its first password here, so that its client is rejected by the broker.
	passwords := map[string]string{}
	maps.Copy(passwords, o.Users)
	accounts := map[string]Account{} // the last one of each user that the listener accepts
	for _, a := range o.Accounts {
		if slices.Contains(p.SASL.Mechanisms, a.Mechanism) {
			accounts[a.User], passwords[a.User] = a, a.Password
		}
	}
	for name, password := range r.Users.Passwords(p.Name) {
		if _, ok := accounts[name]; !ok || password != o.Users[name] { // an account overrides Users
			passwords[name] = password
		}
	}
	names := sorted.Keys(passwords)
	i := slices.IndexFunc(p.SASL.Mechanisms, func(m string) bool { return m != sasl.OAuthBearer })
	if i >= 0 && user == "" && len(names) > 0 {
		if len(names) > 1 {
			return fmt.Errorf("%w: %q", ErrSeveralUsers, names)
		}
		user = names[0]
	}
	switch password, known := passwords[user]; {
	case i >= 0 && known:
		l.Mechanism, l.User, l.Password = p.SASL.Mechanisms[i], user, password
		if a, ok := accounts[user]; ok && a.Password == password {
			l.Mechanism = a.Mechanism
		} else if ok && slices.Contains(p.SASL.Mechanisms, sasl.Plain) {
			l.Mechanism = sasl.Plain
		}
	case !slices.Contains(p.SASL.Mechanisms, sasl.OAuthBearer):
		if len(names) == 0 {
			return fmt.Errorf("listener %s uses SASL, but no user has a password; add the option User(name, password)", p.Name)
		}
		return fmt.Errorf("there is no user %q with a password; the users are %q", user, names)
	case o.Validator != nil:
		l.NeedsToken = true
	default:
		l.Mechanism, l.User = sasl.OAuthBearer, cmp.Or(user, defaultUser)
		l.Password = p.SASL.JWT.NewToken(l.User, time.Now().AddDate(10, 0, 0))
	}
	return nil
}
