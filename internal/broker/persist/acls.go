package persist

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

// restoreACLs applies the stored changes to the ACLs of the options, and saves all later changes.
func (m *Manager) restoreACLs() error {
	created, err1 := readACLs(m.dir, datadir.ACLs)
	deleted, err2 := readACLs(m.dir, datadir.DeletedACLs)
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	if m.ACLs == nil {
		if len(created.keys) > 0 {
			m.Log.Warn("the stored ACLs have no effect, because the cluster has no authorizer", "acls", len(created.keys))
		}
		return nil
	}
	all, given := slices.Collect(maps.Keys(created.keys)), map[acl.ACL]bool{}
	for _, a := range m.ACLs.Export() {
		if given[a] = true; deleted.has(a) && !created.has(a) {
			m.Log.Warn("the ACL from the options stays deleted; create it again to restore it", "acl", a.String())
		} else {
			all = append(all, a)
		}
	}
	m.ACLs.OnAdd(func(acls []acl.ACL) {
		for _, a := range acls {
			created.put(a)
			deleted.remove(a)
		}
		_ = m.dir.Flush() // Acknowledge reports a failure
	})
	m.ACLs.OnChange(func(_, removed []acl.ACL) {
		for _, a := range removed {
			if created.remove(a); given[a] {
				deleted.put(a)
			}
		}
		_ = m.dir.Flush()
	})
	return m.ACLs.Restore(all)
}

// aclTable is a set of ACLs in the catalog.
type aclTable struct {
	dir   *datadir.Dir
	table datadir.Table[datadir.ACL]
	keys  map[acl.ACL]string
}

func readACLs(dir *datadir.Dir, table datadir.Table[datadir.ACL]) (aclTable, error) {
	t := aclTable{dir, table, map[acl.ACL]string{}}
	stored, err := datadir.Read(dir, table)
	for key, entry := range stored {
		t.keys[decodeACL(entry)] = key
	}
	return t, err
}

func (t aclTable) has(a acl.ACL) bool {
	_, ok := t.keys[a]
	return ok
}

func (t aclTable) put(a acl.ACL) {
	if e := encodeACL(a); !t.has(a) {
		t.keys[a] = fmt.Sprintf("%d %d %d %d %q %q %q", e.Permission, e.Operation, e.ResourceType, e.PatternType, e.ResourceName, e.Principal, e.Host)
		datadir.Put(t.dir, t.table, t.keys[a], e)
	}
}

func (t aclTable) remove(a acl.ACL) {
	if t.has(a) {
		datadir.Delete(t.dir, t.table, t.keys[a])
		delete(t.keys, a)
	}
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
