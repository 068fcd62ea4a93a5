package acl

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

const (
	maxUsageBytes   = 32 << 20 // clients choose the names, so the memory needs a bound
	usageEntryBytes = 200
)

// Usage records the distinct actions that each principal has attempted. It is safe for concurrent
// use, and a repeated action takes no lock. The zero value is empty.
type Usage struct {
	seen  concurrent.Map // attempt to nil
	bytes atomic.Int64
}

type attempt struct {
	principal string
	action    Action
}

// Record notes that a request depended on an action.
func (u *Usage) Record(principal string, a Action) {
	if _, ok := u.seen.Load(attempt{principal, a}); ok {
		return
	}
	if u.bytes.Add(int64(usageEntryBytes+len(principal)+len(a.Name))) <= maxUsageBytes {
		a.Name = strings.Clone(a.Name) // it may point into a large frame
		u.seen.Store(attempt{principal, a}, nil)
	}
}

// Principals returns the principals that have attempted an action, sorted.
func (u *Usage) Principals() (names []string) {
	for key := range u.seen.Range {
		names = append(names, key.(attempt).principal)
	}
	sorted.Sort(names)
	return slices.Compact(names)
}

// Required returns ACLs that allow every action of a principal. None of them is redundant.
func (u *Usage) Required(principal string) (List, error) {
	if u.bytes.Load() > maxUsageBytes {
		return nil, errors.New("clients have used more than 32 MiB of distinct resource names, so the list would be incomplete")
	}
	var actions []Action
	var grants Store
	writesTopic := false
	for key := range u.seen.Range {
		if at := key.(attempt); at.principal == principal {
			actions = append(actions, at.action)
			grants.insert([]ACL{at.action.Grant(principal)})
			writesTopic = writesTopic || at.action.Operation == Write && at.action.Type == Topic
		}
	}
	var required List
	for _, action := range actions {
		grant := action.Grant(principal)
		redundant := action.Operation == IdempotentWrite && writesTopic // KIP-679
		grants.visit(action.Type, action.Name, func(other *ACL) {
			redundant = redundant || *other != grant && other.Operation.implies(action.Operation)
		})
		if !redundant {
			required = append(required, grant)
		}
	}
	sorted.Func(required, compare)
	return required, nil
}
