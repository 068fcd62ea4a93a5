package authz

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/security/acl"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// maxReported is how many denials or ACL changes of one request appear in the timeline.
const maxReported = 10

// reportDenial adds a denial and its remedy to the timeline and the log. A client's retries appear
// once.
func (c *call) reportDenial(action acl.Action, deniedBy *acl.ACL) {
	if len(c.reported) == maxReported || slices.Contains(c.reported, action) {
		return
	}
	c.reported = append(c.reported, action)
	grant := bounded(action.Grant(c.Principal))
	cause := fmt.Sprintf("%s needs the ACL: %s", c.Key, grant)
	switch {
	case deniedBy != nil:
		cause += fmt.Sprintf("; it is blocked by: %s", bounded(*deniedBy))
	case action.Operation == acl.IdempotentWrite:
		cause += ", or Write on any topic"
	}
	a, e := c.a, model.Event{Kind: journal.EventDenied, ClientID: c.ClientID, Cause: cause}
	if action.Type == acl.Group {
		e.Group = strings.Clone(action.Name)
	}
	scope := cmp.Or(scopeOf(grant), journal.ScopeOf(c.Session.FullName(c.ClientID)))
	a.Loop.Post(func() {
		if !a.journal.Repeats(e) {
			e.At = a.Clock.Now()
			a.journal.AddIn(scope, e)
			a.Log.Warn("request denied", "client", display.Bounded(e.ClientID), "reason", cause)
		}
	})
}

// noteLockout records a denial for the waits. A missing topic has no records that a client could miss.
func (c *call) noteLockout(action acl.Action) {
	switch {
	case action.Type == acl.Group:
		c.NoteDeniedGroup(action.Name)
	case action.Type == acl.Topic && c.a.meta.HasTopic(action.Name):
		c.NoteDeniedTopic(action.Name)
	}
}

// reportChange adds changed ACLs to the timeline. It runs on the loop.
func (a *Authorizer) reportChange(added, removed []acl.ACL) {
	report := func(kind model.EventKind, acls []acl.ACL) {
		for _, one := range acls[:min(len(acls), maxReported)] {
			a.journal.RecordAbout(scopeOf(one), kind, bounded(one).String())
		}
		if more := len(acls) - maxReported; more > 0 {
			a.journal.RecordAbout(scopeOf(acls[maxReported]), kind, fmt.Sprintf("%d more", more))
		}
	}
	report(journal.EventACLCreated, added)
	report(journal.EventACLDeleted, removed)
}

// scopeOf returns the prefix of the scope to which an ACL's resource or user belongs, or "".
func scopeOf(a acl.ACL) string {
	_, user, _ := strings.Cut(a.Principal, ":")
	return cmp.Or(journal.ScopeOf(a.Resource.Name), journal.ScopeOf(user))
}

// bounded shortens the names that a client has chosen.
func bounded(a acl.ACL) acl.ACL {
	a.Principal, a.Host, a.Resource.Name = display.Bounded(a.Principal), display.Bounded(a.Host), display.Bounded(a.Resource.Name)
	return a
}
