package kfake

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// ACL is an access rule for [User].
type ACL struct {
	Principal string // ignored; the rule is for the user
	Resource  kmsg.ACLResourceType
	Name      string
	Pattern   kmsg.ACLResourcePatternType // literal or prefixed
	Operation kmsg.ACLOperation
	Allow     bool   // false denies the operation
	Host      string // empty for every host
}

type user struct {
	mechanism, name, password string
	super                     bool
	acls                      []ACL
}

// TLS makes the brokers serve TLS with this configuration.
//
//go:noinline
func TLS(c *tls.Config) Opt { return optFunc(func(cfg *config) { cfg.tls = c }) }

// EnableSASL requires clients to authenticate. Without it they may, and are otherwise anonymous.
// Without [Superuser] or [User], the cluster has the SCRAM-SHA-256 superuser "admin" with the
// password "admin".
//
//go:noinline
func EnableSASL() Opt { return optFunc(func(c *config) { c.sasl = true }) }

// EnableACLs denies every request that no ACL allows, except those of a [Superuser].
//
//go:noinline
func EnableACLs() Opt { return optFunc(func(c *config) { c.acls = true }) }

// Superuser adds a SASL user to whom ACLs do not apply. method is PLAIN, SCRAM-SHA-256 or
// SCRAM-SHA-512. To let the user log in with several, give the option once for each.
//
//go:noinline
func Superuser(method, user, pass string) Opt { return addUser(method, user, pass, true, nil) }

// User is like [Superuser] for an ordinary user, and creates the user's ACLs.
//
//go:noinline
func User(method, user, pass string, acls ...ACL) Opt {
	return addUser(method, user, pass, false, acls)
}

func addUser(mechanism, name, password string, super bool, acls []ACL) Opt {
	return optFunc(func(c *config) { c.users = append(c.users, user{mechanism, name, password, super, acls}) })
}

// security returns the options for TLS, SASL and ACLs. kfake stores ACLs even if it does not
// enforce them, so the authorizer always runs, and without EnableACLs everyone is a superuser.
func (c *config) security() ([]fakekafka.Option, error) {
	opts := []fakekafka.Option{fakekafka.ACLs()}
	if !c.acls {
		opts = append(opts, fakekafka.SuperUsers("ANONYMOUS"))
	}
	if c.tls != nil {
		opts = append(opts, fakekafka.TLS(c.tls))
	}
	users := c.users
	if c.sasl && len(users) == 0 {
		users = []user{{mechanism: "SCRAM-SHA-256", name: "admin", password: "admin", super: true}}
	}
	if !c.sasl {
		opts = append(opts, optionalSASL())
	}
	// The last password of a user and mechanism applies.
	for _, u := range users {
		if !slices.Contains([]string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}, u.mechanism) {
			return nil, fmt.Errorf("kfake: user %q: unknown SASL mechanism %q; use PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512", u.name, u.mechanism)
		}
		opts = append(opts, account(u.mechanism, u.name, u.password))
		principal := "User:" + u.name
		if u.super || !c.acls {
			opts = append(opts, fakekafka.SuperUsers(principal))
		}
		for _, a := range u.acls {
			acl, err := a.translate(principal)
			if err != nil {
				return nil, fmt.Errorf("kfake: ACL of user %q: %w", u.name, err)
			}
			opts = append(opts, fakekafka.ACLs(acl))
		}
	}
	return opts, nil
}

func (a ACL) translate(principal string) (fakekafka.ACL, error) {
	var on fakekafka.ACLResource
	switch a.Resource {
	case kmsg.ACLResourceTypeTopic:
		on = fakekafka.OnTopic(a.Name)
	case kmsg.ACLResourceTypeGroup:
		on = fakekafka.OnGroup(a.Name)
	case kmsg.ACLResourceTypeTransactionalId:
		on = fakekafka.OnTransactionalID(a.Name)
	case kmsg.ACLResourceTypeCluster:
		on = fakekafka.OnCluster()
	default:
		return fakekafka.ACL{}, fmt.Errorf("the resource type is %v; use a topic, group, transactional ID or the cluster", a.Resource)
	}
	on.Prefixed = a.Pattern == kmsg.ACLResourcePatternTypePrefixed
	return fakekafka.ACL{
		Principal: principal, Host: cmp.Or(a.Host, "*"), Resource: on, Deny: !a.Allow,
		Operation: fakekafka.ACLOperation(a.Operation), // both use Kafka's codes
	}, nil
}
