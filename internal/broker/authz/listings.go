package authz

import (
	"cmp"
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/security/acl"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Kafka filters a listing or a regex subscription instead of denying it. This file keeps track of
// the clients that depend on one, so that a failed wait can name the topics that they cannot see.

// maxListings bounds the listings that are kept. The oldest one makes room.
const maxListings = 64

// Listing is a client's request for all topics, or its regex subscription.
type Listing struct {
	Client, Principal string
	Regex             bool
	Hidden            []string // the topics that the client may not describe
}

type listingKey struct {
	scope, client string
	subject       acl.Subject
	regex         bool
}

// listings holds the latest distinct listings. It is safe for concurrent use.
type listings struct {
	mu   sync.Mutex
	keys []listingKey // oldest first
}

// noteListing records that the client has requested all topics, or has subscribed by regex.
func (c *call) noteListing(regex bool) {
	scope := cmp.Or(journal.ScopeOf(c.Session.FullName(c.ClientID)), c.Session.Scope())
	key, l := listingKey{scope, display.Bounded(c.ClientID), c.subject, regex}, &c.a.listings
	l.mu.Lock()
	defer l.mu.Unlock()
	if slices.Contains(l.keys, key) {
		return
	}
	if len(l.keys) == maxListings {
		l.keys = slices.Delete(l.keys, 0, 1)
	}
	l.keys = append(l.keys, key)
}

// FilteredListings returns the listings from which the current ACLs hide some of the topics, newest
// first. It omits those of other scopes.
func (a *Authorizer) FilteredListings(scope string, topics []string) (all []Listing) {
	a.listings.mu.Lock()
	keys := slices.Clone(a.listings.keys)
	a.listings.mu.Unlock()
	for _, key := range slices.Backward(keys) {
		if !journal.Visible(scope, key.scope) {
			continue
		}
		hidden := slices.DeleteFunc(slices.Clone(topics), func(name string) bool {
			return a.Policy.Allows(key.subject, topic(acl.Describe, name))
		})
		if len(hidden) > 0 {
			all = append(all, Listing{key.client, key.subject.Principal, key.regex, hidden})
		}
	}
	return all
}
