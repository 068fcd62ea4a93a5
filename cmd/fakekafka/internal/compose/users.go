package compose

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/script"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// redpandaUser returns the only credential that a user of Redpanda has.
func redpandaUser(name, password, mechanism string) []authn.Account {
	return []authn.Account{{Mechanism: strings.ToUpper(cmp.Or(mechanism, sasl.ScramSHA256)), User: name, Password: password}}
}

func (s *service) addUser(a action, tool string) {
	if len(a.accounts) == 0 || slices.ContainsFunc(a.accounts, func(a authn.Account) bool {
		return authn.CheckUser(a.User, a.Password) != nil || strings.Contains(a.User+a.Password, script.Unknown) ||
			a.Mechanism != sasl.ScramSHA256 && a.Mechanism != sasl.ScramSHA512
	}) {
		s.skip("cannot read the user that %s creates; use -user", tool)
		return
	}
	s.setup.actions = append(s.setup.actions, a)
}

// applyUsers adds the users of the setup commands. Kafka keeps one credential per user and mechanism,
// which a later command replaces. Redpanda keeps the first one of each user, and accepts its password
// for PLAIN too.
func (g *group) applyUsers(c *Cluster) {
	type key struct{ user, mechanism string }
	isRedpanda, zooKeeper := g.brokers[0].node.redpanda != nil, c.settings.UsesZooKeeper(c.image, c.Version)
	known := map[key]authn.Account{}
	for _, a := range g.actions {
		s := a.owner
		if len(a.accounts) > 1 && !zooKeeper {
			s.skip("user %q is not created, because Kafka in KRaft mode rejects a command with two credentials; use one for each", a.accounts[0].User)
			continue
		}
		for _, account := range a.accounts {
			k := key{account.User, account.Mechanism}
			if isRedpanda {
				k.mechanism = ""
			}
			old, exists := known[k]
			switch {
			case old == account:
			case exists && isRedpanda:
				s.warn("several commands create user %q with different credentials, and the first one is used", k.user)
				continue
			case isRedpanda:
				c.Users = append(c.Users, authn.Account{Mechanism: sasl.Plain, User: k.user, Password: account.Password})
			case exists:
				s.warn("several commands give user %q different passwords for %s, and the last one is used", k.user, k.mechanism)
			}
			known[k], c.Users = account, append(c.Users, account)
			// Without SASL, the user is for a listener that is not served.
			if entry := "user " + k.user; c.Uses("SASL") && !slices.Contains(s.setup.created, entry) {
				s.setup.created = append(s.setup.created, entry)
			}
		}
	}
}
