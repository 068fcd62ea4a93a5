package authz

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/security/acl"
)

type filter = kmsg.DeleteACLsRequestFilter

// anyCode is ANY in the codes for resource types, patterns, operations and permissions.
const anyCode = 1

// matching returns the ACLs that a filter selects.
func matching(f *filter, acls []acl.ACL) (found []acl.ACL) {
	for _, a := range acls {
		resource := textMatches(f.ResourceName, a.Resource.Name) && codeMatches(f.ResourcePatternType, patternOf(a))
		if f.ResourcePatternType == kmsg.ACLResourcePatternTypeMatch {
			resource = f.ResourceName == nil || a.Resource.Matches(*f.ResourceName)
		}
		if resource && codeMatches(acl.ResourceType(f.ResourceType), a.Resource.Type) &&
			textMatches(f.Principal, a.Principal) && textMatches(f.Host, a.Host) &&
			codeMatches(acl.Operation(f.Operation), a.Operation) && codeMatches(f.PermissionType, permissionOf(a)) {
			found = append(found, a)
		}
	}
	return found
}

func textMatches(want *string, have string) bool { return want == nil || *want == have }

func codeMatches[T ~int8](want, have T) bool { return want == anyCode || want == have }

func hasUnknownCode(f *filter) bool {
	return beyond(acl.ResourceType(f.ResourceType), acl.User) || beyond(f.ResourcePatternType, kmsg.ACLResourcePatternTypePrefixed) ||
		beyond(acl.Operation(f.Operation), acl.TwoPhaseCommit) || beyond(f.PermissionType, kmsg.ACLPermissionTypeAllow)
}

func beyond[T ~int8](code, last T) bool { return code < anyCode || code > last }

func hasFilterCode(c kmsg.CreateACLsRequestCreation) bool {
	return c.ResourceType == anyCode || c.Operation == anyCode || c.PermissionType == anyCode ||
		c.ResourcePatternType == anyCode || c.ResourcePatternType == kmsg.ACLResourcePatternTypeMatch
}

func patternOf(a acl.ACL) kmsg.ACLResourcePatternType {
	if a.Resource.Prefixed {
		return kmsg.ACLResourcePatternTypePrefixed
	}
	return kmsg.ACLResourcePatternTypeLiteral
}

func permissionOf(a acl.ACL) kmsg.ACLPermissionType {
	if a.Deny {
		return kmsg.ACLPermissionTypeDeny
	}
	return kmsg.ACLPermissionTypeAllow
}

func toWire(a acl.ACL) kmsg.DeleteACLsResponseResultMatchingACL {
	return kmsg.DeleteACLsResponseResultMatchingACL{
		ResourceType: kmsg.ACLResourceType(a.Resource.Type), ResourceName: a.Resource.Name, ResourcePatternType: patternOf(a),
		Principal: a.Principal, Host: a.Host, Operation: kmsg.ACLOperation(a.Operation), PermissionType: permissionOf(a),
	}
}

func fromWire(c kmsg.CreateACLsRequestCreation) (acl.ACL, error) {
	a := acl.ACL{
		Principal: c.Principal, Host: c.Host, Operation: acl.Operation(c.Operation), Deny: c.PermissionType == kmsg.ACLPermissionTypeDeny,
		Resource: acl.Resource{
			Type: acl.ResourceType(c.ResourceType), Name: c.ResourceName, Prefixed: c.ResourcePatternType == kmsg.ACLResourcePatternTypePrefixed,
		},
	}
	if patternOf(a) != c.ResourcePatternType || permissionOf(a) != c.PermissionType {
		return a, errors.New("invalid pattern type or permission type")
	}
	return a, acl.Validate(a)
}
