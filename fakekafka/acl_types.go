package fakekafka

import "github.com/fakekafka/fakekafka/internal/security/acl"

// These types mirror those of internal/security/acl. An alias would hide their fields and methods
// in the package reference.

// ACL allows or denies one operation on a resource to a principal. [Allow] and [Deny] return one
// for clients on any host. See docs/acls.md.
type ACL struct {
	Principal string // such as "User:alice"; "User:*" matches everyone
	Host      string // the client's IP address, or "*"
	Operation ACLOperation
	Resource  ACLResource
	Deny      bool
}

// From returns an ACL that applies only to clients with this IP address.
func (a ACL) From(host string) ACL {
	a.Host = host
	return a
}

// String returns the ACL in the syntax of [ParseACL], such as "allow User:alice Read topic orders".
func (a ACL) String() string { return a.internal().String() }

// ACLList is a list of ACLs.
type ACLList []ACL

// String returns one ACL per line.
func (l ACLList) String() string { return internalACLs(l).String() }

// Commands returns one kafka-acls.sh command per line, which together create the ACLs on the cluster
// at bootstrap. Each command includes args, such as "--command-config", "admin.properties". All
// arguments are quoted for a POSIX shell.
func (l ACLList) Commands(bootstrap string, args ...string) string {
	return internalACLs(l).Commands(bootstrap, args...)
}

// ACLResource selects the resources of an [ACL]: by name, by prefix, or all of one type with the
// name "*".
type ACLResource struct {
	// Type is set by [OnTopic], [OnGroup] and the other constructors. It is an int8 with Kafka's
	// code for the resource type, and prints as a name such as "topic".
	Type     acl.ResourceType
	Name     string
	Prefixed bool
}

// Prefix returns a resource that matches every name that starts with r's name.
func (r ACLResource) Prefix() ACLResource { return ACLResource(acl.Resource(r).Prefix()) }

// Matches reports whether r selects the resource of its type with this name.
func (r ACLResource) Matches(name string) bool { return acl.Resource(r).Matches(name) }

// String returns text such as "topic orders", "group-prefix billing-" or "cluster".
func (r ACLResource) String() string { return acl.Resource(r).String() }

// ACLOperation is the operation that an [ACL] allows or denies. The values are Kafka's codes.
type ACLOperation int8

// Kafka's ACL operations. Allowing Read, Write, Delete or Alter also allows Describe, and allowing
// AlterConfigs also allows DescribeConfigs.
const (
	OpAll             ACLOperation = ACLOperation(acl.All)
	OpRead            ACLOperation = ACLOperation(acl.Read)
	OpWrite           ACLOperation = ACLOperation(acl.Write)
	OpCreate          ACLOperation = ACLOperation(acl.Create)
	OpDelete          ACLOperation = ACLOperation(acl.Delete)
	OpAlter           ACLOperation = ACLOperation(acl.Alter)
	OpDescribe        ACLOperation = ACLOperation(acl.Describe)
	OpClusterAction   ACLOperation = ACLOperation(acl.ClusterAction)
	OpDescribeConfigs ACLOperation = ACLOperation(acl.DescribeConfigs)
	OpAlterConfigs    ACLOperation = ACLOperation(acl.AlterConfigs)
	OpIdempotentWrite ACLOperation = ACLOperation(acl.IdempotentWrite)
	OpCreateTokens    ACLOperation = ACLOperation(acl.CreateTokens)
	OpDescribeTokens  ACLOperation = ACLOperation(acl.DescribeTokens)
	OpTwoPhaseCommit  ACLOperation = ACLOperation(acl.TwoPhaseCommit)
)

// String returns the operation's name, such as "Read".
func (op ACLOperation) String() string { return acl.Operation(op).String() }

func (a ACL) internal() acl.ACL {
	return acl.ACL{
		Principal: a.Principal,
		Host:      a.Host,
		Operation: acl.Operation(a.Operation),
		Resource:  acl.Resource(a.Resource),
		Deny:      a.Deny,
	}
}

func internalACLs(acls []ACL) (list acl.List) {
	for _, a := range acls {
		list = append(list, a.internal())
	}
	return list
}

// publicACLs converts a list. Only a nil list becomes nil.
func publicACLs(list acl.List) ACLList {
	if list == nil {
		return nil
	}
	acls := make(ACLList, len(list))
	for i, a := range list {
		acls[i] = ACL{a.Principal, a.Host, ACLOperation(a.Operation), ACLResource(a.Resource), a.Deny}
	}
	return acls
}
