// Package acl implements Kafka's access control model: ACLs, the decisions of the standard
// authorizer, and the smallest set of ACLs for observed traffic. It knows nothing about requests.
package acl

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"
)

// Operation is what a principal does to a resource. The values are Kafka's wire codes.
type Operation int8

// Kafka's operations.
const (
	All Operation = iota + 2
	Read
	Write
	Create
	Delete
	Alter
	Describe
	ClusterAction
	DescribeConfigs
	AlterConfigs
	IdempotentWrite
	CreateTokens
	DescribeTokens
	TwoPhaseCommit
)

// implies reports whether allowing op also allows other.
func (op Operation) implies(other Operation) bool {
	switch {
	case op == other || op == All:
		return true
	case other == Describe:
		return op == Read || op == Write || op == Delete || op == Alter
	}
	return other == DescribeConfigs && op == AlterConfigs
}

// ResourceType is a kind of resource. The values are Kafka's wire codes.
type ResourceType int8

// Kafka's resource types.
const (
	Topic ResourceType = iota + 2
	Group
	Cluster
	TransactionalID
	DelegationToken
	User
)

const (
	// ClusterName is the name of the only resource of type Cluster.
	ClusterName = "kafka-cluster"
	// Wildcard matches every resource name or host.
	Wildcard = "*"

	everyone = "User:*"
)

// Resource selects resources of one type: by name, by prefix, or all of them with the name "*".
type Resource struct {
	Type     ResourceType
	Name     string
	Prefixed bool
}

// Prefix returns a resource that matches every name that starts with r's name.
func (r Resource) Prefix() Resource {
	r.Prefixed = true
	return r
}

// Matches reports whether r selects the resource of its type with this name.
func (r Resource) Matches(name string) bool {
	if r.Prefixed {
		return strings.HasPrefix(name, r.Name)
	}
	return r.Name == name || r.Name == Wildcard
}

// ACL allows or denies one operation on a resource to a principal.
type ACL struct {
	Principal string // such as "User:alice"; "User:*" matches everyone
	Host      string // the client's IP address, or "*"
	Operation Operation
	Resource  Resource
	Deny      bool
}

// Principal returns name as a principal. A name without a type gets the type User.
func Principal(name string) string {
	if name == "" || strings.Contains(name, ":") {
		return name
	}
	return "User:" + name
}

// Validate returns the reason why Kafka would reject an ACL, or nil.
func Validate(a ACL) error {
	switch r := a.Resource; {
	case r.Type < Topic || r.Type > User:
		return fmt.Errorf("invalid resource type %d", r.Type)
	case r.Type == Cluster && r.Name != ClusterName:
		return errors.New("the name of the cluster resource must be " + ClusterName)
	case r.Name == "":
		return errors.New("the resource name is empty")
	case a.Operation < All || a.Operation > TwoPhaseCommit:
		return fmt.Errorf("invalid operation %d", a.Operation)
	case !strings.Contains(a.Principal, ":"):
		return errors.New("the principal must have the form TYPE:NAME, such as User:alice")
	case max(len(r.Name), len(a.Principal), len(a.Host)) > math.MaxInt16:
		return errors.New("a name is longer than 32767 bytes")
	}
	return nil
}

// compare orders ACLs by resource first, so that those of one resource are adjacent.
func compare(a, b ACL) int {
	rank := func(b bool) int {
		if b {
			return 1
		}
		return 0
	}
	return cmp.Or(
		cmp.Compare(a.Resource.Type, b.Resource.Type),
		cmp.Compare(a.Resource.Name, b.Resource.Name),
		rank(a.Resource.Prefixed)-rank(b.Resource.Prefixed),
		cmp.Compare(a.Principal, b.Principal),
		cmp.Compare(a.Host, b.Host),
		cmp.Compare(a.Operation, b.Operation),
		rank(a.Deny)-rank(b.Deny),
	)
}
