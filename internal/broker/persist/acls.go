package persist

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/acl"
	"github.com/fakekafka/fakekafka/internal/datadir"
)

// restoreACLs adds the stored ACLs to those of the options, and saves all later changes.
func (m *Manager) restoreACLs() error {
	stored, err := datadir.ACLs.Read(m.dir)
	if err != nil {
		return err
	}
	if m.ACLs == nil {
		if len(stored) > 0 {
			m.Log.Warn("the stored ACLs have no effect, because the cluster has no authorizer", "acls", len(stored))
		}
		return nil
	}
	all, keys := m.ACLs.Export(), map[acl.ACL]string{}
	for key, entry := range stored {
		a := decodeACL(entry)
		all, keys[a] = append(all, a), key
	}
	m.ACLs.OnChange(func(added, removed []acl.ACL) {
		for _, a := range removed {
			datadir.ACLs.Delete(m.dir, keys[a])
			delete(keys, a)
		}
		for _, a := range added {
			e := encodeACL(a)
			keys[a] = fmt.Sprintf("%d %d %d %d %q %q %q", e.Permission, e.Operation, e.ResourceType, e.PatternType, e.ResourceName, e.Principal, e.Host)
			datadir.ACLs.Put(m.dir, keys[a], e)
		}
		_ = m.dir.Flush() // Acknowledge reports a failure
	})
	return m.ACLs.Restore(all)
}

func encodeACL(a acl.ACL) datadir.ACL {
	pattern, permission := kmsg.ACLResourcePatternTypeLiteral, kmsg.ACLPermissionTypeAllow
	if a.Resource.Prefixed {
		pattern = kmsg.ACLResourcePatternTypePrefixed
	}
	if a.Deny {
		permission = kmsg.ACLPermissionTypeDeny
	}
	return datadir.ACL{
		ResourceType: int8(a.Resource.Type), ResourceName: a.Resource.Name, PatternType: int8(pattern),
		Principal: a.Principal, Host: a.Host, Operation: int8(a.Operation), Permission: int8(permission),
	}
}

func decodeACL(e datadir.ACL) acl.ACL {
	return acl.ACL{
		Principal: e.Principal, Host: e.Host, Operation: acl.Operation(e.Operation),
		Deny: e.Permission != int8(kmsg.ACLPermissionTypeAllow),
		Resource: acl.Resource{
			Type: acl.ResourceType(e.ResourceType), Name: e.ResourceName,
			Prefixed: e.PatternType == int8(kmsg.ACLResourcePatternTypePrefixed),
		},
	}
}
