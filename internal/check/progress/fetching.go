package progress

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Fetching reports whether a group is stable, every partition of its subscribed topics has an
// owner, and each member fetches all of its partitions. It needs the embedded broker.
func (c *Checker) Fetching(id string) (ok bool, saw string) {
	g, ok := c.group(id)
	if !ok {
		return false, Absence(c.b, id)
	}
	if ok, saw := g.stable(); !ok {
		return false, saw
	}
	if invalid := g.invalidLimit(g.assignable); invalid != "" {
		c.UnmetUntilChange(id)
		return false, "nothing to check: " + invalid
	}
	idle := g.unreadyPartitions(g.only)
	var hints []string
	var unfetched []owner
	at := ledger.Instant{}
	for _, m := range g.Members {
		owned := maps.Clone(m.Owned)
		maps.DeleteFunc(owned, func(topic string, _ []int32) bool { return !g.only.Covers(topic) })
		// A static member keeps its partitions when its process is gone.
		isUnreachable := func() bool {
			return !c.broker.Groups.Status(id, m.ID).Heartbeats() || g.clients.Presence(m) != members.Present
		}
		if !groupstate.SamePartitions(owned, nil) && isUnreachable() {
			c.unmetAtRevision(id, isUnreachable)
			idle = append(idle, g.label(m)+" is unreachable: its client is disconnected or paused")
			continue
		}
		for topic, partitions := range owned {
			var missing, unknown []int32
			for _, p := range partitions {
				tp := ledger.TopicPartition{Topic: topic, Partition: p}
				ok, hint := g.fetches(m, tp, g.began, at)
				if !ok {
					unfetched = append(unfetched, owner{&m, tp})
					if g.Explains() && g.ledger.IsUnattributed(m.ID, tp) {
						unknown = append(unknown, p)
					} else {
						missing = append(missing, p)
					}
				}
				if hint != "" {
					hints = append(hints, hint)
				}
			}
			if len(missing) > 0 {
				idle = append(idle, fmt.Sprintf("%s is not fetching %s %s", g.label(m), topic, textfmt.Ranges(missing)))
			}
			if len(unknown) > 0 {
				idle = append(idle, fmt.Sprintf("it is unknown whether %s fetches %s %s", g.label(m), topic, textfmt.Ranges(unknown)))
			}
		}
	}
	if len(unfetched) > 0 {
		g.unmetUntilFetched(unfetched)
	}
	if !c.Explains() {
		return len(idle) == 0, ""
	}
	sorted.Sort(idle)
	sorted.Sort(hints)
	if len(idle) == 0 {
		return true, ""
	}
	hints = append(textfmt.Few(slices.Compact(hints), "partitions"), g.onlyHint(func(string) bool { return true }, limitAdvice)...)
	return false, strings.Join(textfmt.Few(idle, "reasons"), "; ") + textfmt.Lines(hints)
}

// owner is a member and one of its partitions.
type owner struct {
	member *groups.MemberState
	tp     ledger.TopicPartition
}

// unmetUntilFetched records that the condition fails until each of the members has fetched its partition.
func (g group) unmetUntilFetched(rest []owner) {
	g.unmetAtRevision(g.ID, func() bool {
		for ; len(rest) > 0; rest = rest[1:] {
			if ok, _ := g.fetches(*rest[0].member, rest[0].tp, g.began, nil); !ok {
				return true
			}
		}
		return false
	})
}

// unreadyPartitions describes the processes that are about to take partitions, and the partitions of some
// topics that have no owner.
func (g group) unreadyPartitions(topics ledger.Topics) []string {
	returning, unowned := g.reasons(g.returningProcesses), g.unowned(topics)
	if len(unowned) > 0 {
		g.UnmetUntilChange(g.ID)
	}
	return append(returning, unowned...)
}

// assignable reports whether a topic exists and a member subscribes to it or owns part of it.
func (g group) assignable(topic string) bool {
	n, _ := g.b.Partitions(topic)
	return n > 0 && (g.subscribed()[topic] || slices.ContainsFunc(g.Members, func(m groups.MemberState) bool { return len(m.Owned[topic]) > 0 }))
}

// unowned describes the partitions of the topics that a stable group leaves without an owner. If the
// group has nothing to own, it says so, unless that is because its topics were deleted.
func (g group) unowned(topics ledger.Topics) (all []string) {
	owned, subscribed := g.ownedPartitions(), g.subscribed
	if g.broker == nil { // Kafka can take longer than the default WaitLimit to match a new topic with a regex
		subscribed = g.subscribedByName
	}
	for _, topic := range sorted.Keys(subscribed()) {
		var missing []int32
		n, _ := g.b.Partitions(topic)
		for p := range n {
			if !owned[topic][p] {
				missing = append(missing, p)
			}
		}
		if len(missing) > 0 && topics.Covers(topic) {
			all = append(all, fmt.Sprintf("the assignment gives %s %s to no member", display.Name(topic), textfmt.Ranges(missing)))
		}
	}
	hasLostAll := g.ledger != nil && g.ledger.Ownership.LostAllTopics()
	if len(all) == 0 && len(owned) == 0 && !hasLostAll {
		return []string{"no member owns a partition"}
	}
	return textfmt.Few(all, "topics")
}

func (g group) fetches(m groups.MemberState, tp ledger.TopicPartition, since ledger.Stamp, at ledger.Instant) (ok bool, hint string) {
	switch {
	case g.broker.Meta.Load().Partition(tp.Topic, tp.Partition) == nil: // deleted; there is nothing to fetch
		return true, ""
	case g.Protocol == groupstate.Share:
		return g.fetchesShared(m, tp, since)
	}
	return g.ledger.Fetching(m.ID, tp, since, at)
}

// fetchesShared is fetches for a share group. A fetch from before any member's latest join could lock
// the next record. It delays a wait only for the time to react, because it can last longer than the
// wait's limit.
func (g group) fetchesShared(m groups.MemberState, tp ledger.TopicPartition, since ledger.Stamp) (ok bool, hint string) {
	ok, doubtful := g.broker.Shares.Fetching(g.ID, m.ID, tp.Topic, tp.Partition, since)
	if !ok || len(doubtful) == 0 || since == (ledger.Stamp{}) { // without a stamp, the caller accepts a fetch of any age
		return ok, ""
	}
	for _, other := range g.Members {
		if !slices.Contains(doubtful, other.ID) {
			continue
		}
		text := g.label(other) + " has joined again, and its earlier fetch has not ended"
		if g.mayStillReact(time.Unix(0, g.ledger.Ownership.ShareJoinedAt(other.ID).Wall)) {
			return false, text
		}
		if !g.notedFetches[other.ID] {
			g.notedFetches[other.ID] = true
			g.broker.Journal.NoteTimeLimitIn(g.scope, "a wait continues", g.reactionLimit, text)
		}
	}
	return true, ""
}
