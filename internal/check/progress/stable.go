package progress

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Stable reports whether a group has n members that have their final assignment. If not, saw
// describes the group.
func (c *Checker) Stable(id string, n int) (ok bool, saw string) {
	g, ok := c.group(id)
	switch {
	case !ok:
		isEmpty, why := absence(c.b, id)
		ok, saw = n == 0 && isEmpty, why
	case len(g.Members) != n:
		ok, saw = false, g.summary()
		c.unmetWhile(func() bool {
			size, _ := c.broker.Groups.Outline(id)
			return size != n
		})
	case n > 0:
		if ok, saw = g.stable(); ok {
			if departed := g.departed(); len(departed) > 0 {
				ok, saw = false, g.summary()+textfmt.Lines(textfmt.Few(departed, "members"))
			}
		}
	}
	if newcomers := c.newcomers(id); ok && len(newcomers) > 0 {
		return false, "that many, but more clients want to be members:" + textfmt.Lines(textfmt.Few(newcomers, "clients"))
	}
	if !ok && c.Explains() {
		saw += c.tooFewToAdmit(id, n-len(g.Members))
	}
	if n == 0 { // otherwise stable has checked the controls
		return c.Lasting(id, ok, saw)
	}
	return ok, saw
}

func (g group) stable() (ok bool, saw string) {
	if !groupstate.Settled(g.State) || len(g.Members) == 0 {
		g.UnmetUntilSettled(g.ID)
		return false, g.summary()
	}
	if g.broker == nil {
		return true, ""
	}
	byClients := g.reasons(func() []string {
		pending := g.pendingChanges()
		for _, m := range g.Members {
			// A fenced member keeps the group from being stable even if it is not about to rejoin.
			if g.ledger.Ownership.MustRejoin(m.ID) && !slices.Contains(pending, g.notRejoined(m)) {
				pending = append(pending, g.notRejoined(m))
			}
		}
		return pending
	})
	byMetadata := g.pendingMetadata()
	if len(byMetadata) > 0 {
		g.UnmetUntilChange(g.ID)
	}
	pending := slices.Concat(byMetadata, g.misspelled(), byClients)
	if len(pending) > 0 {
		return false, g.summary() + textfmt.Lines(textfmt.Few(pending, "reasons"))
	}
	return true, ""
}

// ownedPartitions returns the set of partitions that members own, by topic.
func (g group) ownedPartitions() map[string]map[int32]bool {
	owned := map[string]map[int32]bool{}
	for _, m := range g.Members {
		for topic, partitions := range m.Owned {
			for _, p := range partitions {
				if owned[topic] == nil {
					owned[topic] = map[int32]bool{}
				}
				owned[topic][p] = true
			}
		}
	}
	return owned
}

// pendingMetadata describes the changes to topics that the group has yet to act on.
func (g group) pendingMetadata() (pending []string) {
	meta, owned := g.broker.Meta.Load(), g.ownedPartitions()
	known, subscribed := g.knownVersion(), g.subscribed()
	for _, name := range sorted.Keys(subscribed) {
		t := meta.Topic(name)
		if t == nil || len(owned[name]) == 0 && g.createdByAssignor(t) {
			continue
		}
		var unowned []int32
		for _, p := range t.Partitions {
			if p.Created > known && !owned[name][p.Index] {
				unowned = append(unowned, p.Index)
			}
		}
		if len(unowned) > 0 {
			hint := ""
			if g.Explains() {
				hint = diagnose.RefreshClause(g.broker.Journal, g.State, g.ledger, name)
			}
			pending = append(pending, fmt.Sprintf("no member owns %s %s yet%s", display.Name(name), textfmt.Ranges(unowned), hint))
		}
	}
	pending = append(pending, g.lateTopics(subscribed)...)
	for _, name := range sorted.Keys(owned) {
		gone := slices.DeleteFunc(slices.Collect(maps.Keys(owned[name])), func(p int32) bool { return meta.Partition(name, p) != nil })
		if len(gone) > 0 && (g.Protocol == groupstate.Consumer || g.Protocol == groupstate.Classic && g.mayNoticeDeletion(name)) {
			pending = append(pending, fmt.Sprintf("the assignment still has %s %s of a deleted topic", display.Name(name), textfmt.Ranges(gone)))
		}
	}
	return pending
}

// createdByAssignor reports whether a topic is empty and exists only because a classic member asked
// for it after the assignor had started. kafka-go does that and assigns nothing. To the test, the
// topic does not exist yet.
func (g group) createdByAssignor(t *metadata.Topic) bool {
	if _, ranAt := g.ledger.Ownership.MetadataVersions(); g.Protocol != groupstate.Classic || t.Partitions[0].Created <= ranAt {
		return false
	}
	asked := slices.ContainsFunc(g.broker.Journal.AutoCreated.VisibleTo(""), func(l journal.TopicLookup) bool {
		return l.Topic == t.Name && slices.ContainsFunc(g.Members, func(m groups.MemberState) bool {
			return display.Bounded(m.ClientID) == l.Client
		})
	})
	return asked && !slices.ContainsFunc(t.Partitions, func(p *metadata.Partition) bool {
		_, end, _ := g.b.LogEnds(t.Name, p.Index)
		return end > 0
	})
}

// mayNoticeDeletion reports whether a topic was deleted so recently that a classic group may still
// react. Some clients rebalance at once, and others keep a deleted topic for good.
func (g group) mayNoticeDeletion(topic string) bool {
	deleted, ok := g.ledger.Ownership.Deletion(topic)
	return ok && g.mayStillReact(time.Unix(0, deleted.Wall))
}

// knownVersion returns a metadata version whose partitions the assignor has certainly seen. If
// such a partition has no owner, the assignor has left it out on purpose.
func (g group) knownVersion() int64 {
	activeSince, ranAt := g.ledger.Ownership.MetadataVersions()
	if diagnose.AssignsAll(g.Assignor) {
		if g.Protocol == groupstate.Classic { // the leader may have used cached metadata
			return activeSince
		}
		if g.Protocol != groupstate.Streams {
			return -1
		}
	}
	return ranAt
}
