package fault

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Some calls succeed for any group, because it may be created later. If it never is, and the test has
// another group, the name is wrong. Like a rule that never acts, the call then fails its test.

// maxGroupCalls limits the memory of a cluster without a test.
const maxGroupCalls = 100

// GroupCall is a call that has no effect unless its group exists at some time.
type GroupCall struct {
	Scope, Group string
	Name, Remedy string // for the failure

	failure string // as in unknownClient
}

type groupCalls struct {
	mu   sync.Mutex
	list []GroupCall
}

// NoteGroupCall records a call for UnmatchedIn and EndScope. It must not be called on the loop.
func (in *Injector) NoteGroupCall(call GroupCall) {
	calls := &in.groupCalls
	calls.mu.Lock()
	defer calls.mu.Unlock()
	// A call that has been reported belongs to an earlier test of the HTTP API.
	isRepeat := func(old GroupCall) bool { return old.Scope == call.Scope && old.Name == call.Name && old.failure == "" }
	if slices.ContainsFunc(calls.list, isRepeat) {
		return
	}
	if len(calls.list) == maxGroupCalls {
		in.dropKnownGroups(in.groupsSoFar())
	}
	if len(calls.list) < maxGroupCalls {
		calls.list = append(calls.list, call)
	}
}

// unknownGroupsIn describes a scope's calls whose group is still unknown, if the scope has had another.
func (in *Injector) unknownGroupsIn(scope string) (texts []string) {
	calls := &in.groupCalls
	calls.mu.Lock()
	defer calls.mu.Unlock()
	hasCalls := func() bool {
		return slices.ContainsFunc(calls.list, func(c GroupCall) bool { return c.Scope == scope })
	}
	if !hasCalls() {
		return nil
	}
	groups := in.groupsSoFar()
	if in.dropKnownGroups(groups); !hasCalls() {
		return nil
	}
	groups = slices.DeleteFunc(groups, func(id string) bool { return !in.isGroupOf(scope, id) })
	if len(groups) == 0 {
		calls.forget(scope) // over HTTP, the groups of a later test are no evidence
		return nil
	}
	shown, more := display.First(groups)
	for i := range calls.list {
		if c := &calls.list[i]; c.Scope == scope {
			c.failure = cmp.Or(c.failure, fmt.Sprintf("%s names a group that has never existed, and no client has asked for it; the groups are %q%s; %s",
				c.Name, shown, more, c.Remedy))
			texts = append(texts, c.failure)
		}
	}
	return texts
}

// groupsSoFar returns the sorted IDs of the groups that exist or have been deleted.
func (in *Injector) groupsSoFar() (ids []string) {
	in.Loop.Inspect(func() { ids = slices.Collect(in.Groups.Ledger().Groups()) })
	sorted.Sort(ids)
	return ids
}

// dropKnownGroups forgets the calls whose name is right. A request proves that too, because a hold or an
// ACL can keep it from creating its group. The caller holds groupCalls.mu.
func (in *Injector) dropKnownGroups(groups []string) {
	in.groupCalls.list = slices.DeleteFunc(in.groupCalls.list, func(c GroupCall) bool {
		return slices.Contains(groups, c.Group) || in.hasAskedFor("", c.Group)
	})
}

// isGroupOf also accepts a group without a prefix that the scope's clients use, as a service with a fixed
// group ID does.
func (in *Injector) isGroupOf(scope, id string) bool {
	return strings.HasPrefix(id, scope) || (journal.ScopeOf(id) == "" && in.hasAskedFor(scope, id))
}

func (in *Injector) hasAskedFor(scope, group string) bool {
	return in.Journal.RequestCounter(journal.RequestQuery{Key: protocol.AnyKey, Group: group, Scope: scope})() > 0
}

func (in *Injector) forgetGroupCalls(scope string) {
	in.groupCalls.mu.Lock()
	defer in.groupCalls.mu.Unlock()
	in.groupCalls.forget(scope)
}

// forget drops the calls of a scope. The caller holds mu.
func (calls *groupCalls) forget(scope string) {
	calls.list = slices.DeleteFunc(calls.list, func(c GroupCall) bool { return c.Scope == scope })
}
