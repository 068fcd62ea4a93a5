// Package authz authorizes requests as Kafka's standard authorizer does, and serves the ACL APIs.
// rules.go lists what each API requires.
package authz

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

// The broker configs that this package reads.
const (
	ClassConfig        = "authorizer.class.name"
	superUsersConfig   = "super.users"
	allowIfNoACLConfig = "allow.everyone.if.no.acl.found"

	// StandardClass is the only supported value of ClassConfig.
	StandardClass = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
)

// Options holds the initial state of an authorizer, in addition to the broker configs.
type Options struct {
	ACLs       []acl.ACL
	SuperUsers []string
}

// Authorizer holds a cluster's ACLs. A nil Authorizer allows everything.
type Authorizer struct {
	eventloop.Env
	Policy acl.Policy // its ACLs change only on the control loop
	Usage  acl.Usage

	meta     *metadata.Store
	journal  *journal.Journal
	listings listings
}

// Unused reports whether a config is set, but has no effect because there is no authorizer.
func Unused(name string, configs map[string]string, o *Options) bool {
	needsAuthorizer := name == superUsersConfig || name == allowIfNoACLConfig
	return needsAuthorizer && configs[name] != "" && o == nil && strings.TrimSpace(configs[ClassConfig]) == ""
}

// New returns the authorizer that the broker configs ask for, or nil.
func New(e eventloop.Env, meta *metadata.Store, j *journal.Journal, configs map[string]string, o *Options) (*Authorizer, error) {
	if class, set := configs[ClassConfig]; strings.TrimSpace(class) == "" && (set || o == nil) {
		if o != nil {
			return nil, fmt.Errorf("config %s is empty, but ACLs and super users need an authorizer", ClassConfig)
		}
		return nil, nil
	}
	o = cmp.Or(o, &Options{})
	a := &Authorizer{Env: e, meta: meta, journal: j}
	a.Policy.AllowIfNoACL = strings.EqualFold(strings.TrimSpace(configs[allowIfNoACLConfig]), "true")
	a.Policy.SuperUsers = map[string]bool{}
	for _, principal := range append(strings.Split(configs[superUsersConfig], ";"), o.SuperUsers...) {
		if principal = strings.TrimSpace(principal); principal == "" {
			continue
		}
		if !strings.Contains(principal, ":") {
			return nil, fmt.Errorf("config %s: %q is not a principal; write User:alice;User:bob", superUsersConfig, principal)
		}
		a.Policy.SuperUsers[principal] = true
	}
	if err := a.Policy.Add(o.ACLs...); err != nil {
		return nil, err
	}
	a.Policy.OnChange(a.reportChange)
	return a, nil
}

// Protect returns a handler that authorizes each request before h serves it. Without an authorizer
// it returns h itself.
func (a *Authorizer) Protect(h transport.Handler) transport.Handler {
	if a == nil {
		return h
	}
	return func(r *transport.Request) (protocol.Response, error) {
		steps, ok := rules[r.Key]
		if !ok {
			return nil, transport.NoResponse("%s has no authorization rule", r.Key)
		}
		subject := acl.Subject{Principal: r.Principal, Host: acl.Host(strings.TrimPrefix(r.Session.Host, "/"))}
		c := &call{Request: r, a: a, subject: subject, steps: steps, handler: h}
		return c.next()
	}
}

// HasRule reports whether an API has an authorization rule.
func HasRule(key wire.Key) bool {
	_, ok := rules[key]
	return ok
}

// subjectSeparator joins the host and the principal in transport.Access.Subject.
const subjectSeparator = "\x00"

// TopicFilter returns the function that limits regex subscriptions, or nil without an authorizer.
// Its first argument is a transport.Access.Subject. Scripted members have none and see all topics.
func (a *Authorizer) TopicFilter() func(subject, topic string) bool {
	if a == nil {
		return nil
	}
	return func(subject, name string) bool {
		host, principal, ok := strings.Cut(subject, subjectSeparator)
		return !ok || a.Policy.Allows(acl.Subject{Principal: principal, Host: host}, topic(acl.Describe, name))
	}
}
