package diagnose

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/check/instances"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// This file describes static members that have returned with another subscription. A classic group
// does not rebalance for that.

// returnedMembers lists such members of a group, or of all groups of the scope if group is "".
func (c Cluster) returnedMembers(group string, events []groups.Event) (all []instances.Returned) {
	ids := map[string]bool{}
	for _, e := range events {
		isRelevant := e.Group == group || (group == "" && strings.HasPrefix(e.Group, c.Scope))
		if e.Kind == groups.EventReplaced && isRelevant {
			ids[e.Group] = true
		}
	}
	co := c.Broker.Groups
	for _, id := range sorted.Keys(ids) {
		c.Broker.Loop.Inspect(func() {
			s, _ := co.State(id)
			for _, m := range s.Members {
				if !co.Ledger().Ownership(id).ReturnedWithOtherTopics(m.ID) {
					continue
				}
				key := journal.ClientKey{Name: m.ClientID}
				if owner := co.OwnerOf(id, m.ID); owner != nil {
					key.Process = owner.FullName
				}
				all = append(all, instances.Returned{Client: key, Group: id, Instance: m.InstanceID, Topics: m.Subscribed})
			}
		})
	}
	return all
}

// unseenSubscription says that only such members subscribe to a topic, or returns "". It runs on the loop.
func unseenSubscription(s groups.State, past *ledger.Group, topic string) (text string) {
	for _, m := range s.Members {
		switch {
		case !slices.Contains(m.Subscribed, topic):
		case !past.Ownership.ReturnedWithOtherTopics(m.ID) || len(m.Owned[topic]) > 0:
			return ""
		default:
			text = fmt.Sprintf("no assignor has run since static member %s returned with another subscription", display.Name(m.InstanceID))
		}
	}
	return text
}
