package fakekafka

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

// Kinds of [Event] that the authorizer records.
const (
	EventDenied     = journal.EventDenied // the cause names the ACL that the request needs
	EventACLCreated = journal.EventACLCreated
	EventACLDeleted = journal.EventACLDeleted
)

// OnTopic selects a topic for an [ACL].
func OnTopic(name string) ACLResource { return ACLResource{Type: acl.Topic, Name: name} }

// OnGroup selects a group for an [ACL].
func OnGroup(id string) ACLResource { return ACLResource{Type: acl.Group, Name: id} }

// OnTransactionalID selects a transactional ID for an [ACL].
func OnTransactionalID(id string) ACLResource {
	return ACLResource{Type: acl.TransactionalID, Name: id}
}

// OnCluster selects the cluster for an [ACL].
func OnCluster() ACLResource { return ACLResource{Type: acl.Cluster, Name: acl.ClusterName} }

// OnDelegationToken selects a delegation token for an [ACL].
func OnDelegationToken(id string) ACLResource {
	return ACLResource{Type: acl.DelegationToken, Name: id}
}

// OnUser selects the owner of delegation tokens for an [ACL].
func OnUser(principal string) ACLResource {
	if principal != acl.Wildcard {
		principal = acl.Principal(principal)
	}
	return ACLResource{Type: acl.User, Name: principal}
}

// Allow returns an ACL that allows an operation. A principal without a type, such as "alice", means
// "User:alice". A name that contains a colon needs that prefix. "*" matches everyone, and a client
// that has not authenticated is "ANONYMOUS".
func Allow(principal string, op ACLOperation, on ACLResource) ACL {
	return ACL{Principal: acl.Principal(principal), Host: acl.Wildcard, Operation: op, Resource: on}
}

// Deny returns an ACL that denies an operation. It takes precedence over every [Allow].
func Deny(principal string, op ACLOperation, on ACLResource) ACL {
	a := Allow(principal, op, on)
	a.Deny = true
	return a
}

// ParseACL reads the syntax of the -acl flag and of the timeline, such as
// "allow alice read,write topic orders". It returns one ACL for each operation.
func ParseACL(text string) (ACLList, error) {
	list, err := acl.Parse(text)
	return publicACLs(list), err
}

// ACLs enables Kafka's standard authorizer and creates the ACLs. Clients may then do only what an
// ACL allows. The test's own calls, such as [TopicHandle.Produce], are always allowed. The option
// may be repeated.
//
//go:noinline
func ACLs(acls ...ACL) Option {
	return embeddedOnly("ACLs", core.Option(func(o *core.Options) error {
		normalized, err := normalizeACLs(acls)
		if err != nil {
			return fmt.Errorf("ACLs: %w", err)
		}
		a := o.Authorizer()
		a.ACLs = append(a.ACLs, normalized...)
		return nil
	}))
}

// SuperUsers enables the authorizer as [ACLs] does, and allows these principals everything. The
// option may be repeated, and adds to the config super.users.
//
//go:noinline
func SuperUsers(principals ...string) Option {
	return embeddedOnly("SuperUsers", core.Option(func(o *core.Options) error {
		a := o.Authorizer()
		for _, p := range principals {
			if p == "" || acl.Principal(p) == acl.Principal(acl.Wildcard) {
				return fmt.Errorf(`SuperUsers(%q): name one principal, such as "admin" or "ANONYMOUS"`, p)
			}
			a.SuperUsers = append(a.SuperUsers, acl.Principal(p))
		}
		return nil
	}))
}

func normalizeACLs(acls []ACL) (_ acl.List, err error) {
	normalized := make(acl.List, len(acls))
	for i, a := range acls {
		if normalized[i], err = acl.Normalize(a.internal()); err != nil {
			return nil, fmt.Errorf("%.200q: %w", a, err)
		}
	}
	return normalized, nil
}

// scopedACLs limits ACLs for topics, groups and transactional IDs to the names of a scope.
func (k *Cluster) scopedACLs(acls []ACL) []ACL {
	acls = slices.Clone(acls)
	for i := range acls {
		r := &acls[i].Resource
		hasScopedName := r.Type == acl.Topic || r.Type == acl.Group || r.Type == acl.TransactionalID
		switch {
		case k.core.Prefix == "" || !hasScopedName:
		case r.Name == acl.Wildcard && !r.Prefixed:
			r.Name, r.Prefixed = k.core.Prefix, true
		default:
			r.Name = k.Name(r.Name)
		}
	}
	return acls
}

// ACLs returns the cluster's ACLs, sorted by resource.
func (k *Cluster) ACLs() ACLList { return publicACLs(k.embedded().Authorizer.List()) }

// CreateACLs adds ACLs. They apply to the next request, also on open connections. If one is invalid
// or the cluster has no authorizer, nothing changes and the test fails.
func (k *Cluster) CreateACLs(acls ...ACL) error {
	k.helper.Helper()
	normalized, err := normalizeACLs(k.scopedACLs(acls))
	if err == nil {
		err = k.embedded().Authorizer.Create(normalized)
	}
	return k.reportError("CreateACLs", err)
}

// DeleteACLs removes ACLs. If one does not exist, nothing changes and the test fails.
func (k *Cluster) DeleteACLs(acls ...ACL) error {
	k.helper.Helper()
	return k.reportError("DeleteACLs", k.embedded().Authorizer.Delete(internalACLs(k.scopedACLs(acls))))
}

// RequiredACLs returns the minimal ACLs that allow every request that a principal has sent so far,
// including denied ones. Listings need no ACL, because Kafka filters them instead of rejecting them.
//
// Only an authorizer records access, so start the cluster with [SuperUsers] for this principal or
// with [ACLs]. Otherwise RequiredACLs fails the test; under [New] it logs an error and returns nil.
//
// A cluster records about 140,000 distinct accesses. Beyond that, RequiredACLs fails the test.
func (k *Cluster) RequiredACLs(principal string) ACLList {
	k.helper.Helper()
	b := k.embedded()
	required, err := b.Authorizer.Required(acl.Principal(principal))
	if err != nil && k.reportError("RequiredACLs", err) != nil && k.tb == nil {
		b.Log.Error("RequiredACLs failed", "err", err)
	}
	return publicACLs(required)
}
