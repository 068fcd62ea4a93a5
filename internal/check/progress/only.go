package progress

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Only limits the checker's Lag, LagAtMost, Fetching and Balanced to some topics, and returns the checker.
func (c *Checker) Only(topics ledger.Topics) *Checker {
	c.only = topics
	return c
}

func (c *Checker) audience() textfmt.Audience {
	if c.broker == nil {
		return textfmt.ForGo
	}
	return c.broker.Audience
}

// invalidLimit says why the limit would let a check pass without evidence, or returns "". reads
// reports whether the group reads a topic.
func (c *Checker) invalidLimit(reads func(topic string) bool) string {
	call := c.audience().Pick("Only", "`only`")
	if c.only != nil && len(c.only) == 0 {
		return call + " names no topic"
	}
	return c.unreadTopic(call, c.only, reads)
}

// unreadTopic describes the first of the topics that the group does not read, or returns "". call has
// named them.
func (c *Checker) unreadTopic(call string, topics []string, reads func(topic string) bool) string {
	for _, topic := range topics {
		if reads(topic) {
			continue
		}
		why := "the group does not read"
		if n, _ := c.b.Partitions(topic); n == 0 {
			why = "does not exist"
		}
		return fmt.Sprintf("%s names the topic %q, which %s", call, display.Bounded(topic), why)
	}
	return ""
}

// NeverRead is like invalidLimit for the checks of a group's past, so it accepts topics that the group
// read earlier. It needs the embedded broker.
func (c *Checker) NeverRead(id string) string {
	if c.only == nil {
		return ""
	}
	var current map[string]bool
	if g, ok := c.group(id); ok {
		current, _ = g.topics()
	}
	past, _ := c.broker.Groups.Ledger().Group(id)
	return c.invalidLimit(func(topic string) bool {
		_, deleted := past.Ownership.Deletion(topic)
		n, _ := c.b.Partitions(topic)
		return current[topic] || deleted || (n > 0 && past.Ownership.HasOwned(topic))
	})
}

// ignoredTopics returns the subscribed topics that the group shows no sign of reading, and the others.
func (g group) ignoredTopics() (ignored, read []string) {
	active := map[string]bool{}
	if g.broker == nil { // a real cluster shows only commits
		for _, o := range g.Offsets {
			active[o.Topic] = true
		}
	} else {
		for _, m := range g.Members {
			for topic := range m.Owned {
				active[topic] = active[topic] || g.fetchesAny(m, topic)
			}
		}
	}
	for _, topic := range sorted.Keys(g.subscribed()) {
		switch n, _ := g.b.Partitions(topic); {
		case n == 0:
		case active[topic]:
			read = append(read, topic)
		case g.broker == nil || g.couldRead(topic):
			ignored = append(ignored, topic)
		}
	}
	return ignored, read
}

// couldRead reports whether the group has had the chance to read a topic. Either a live member owns
// part of it, or the application's own assignor has seen it and left it out.
func (g group) couldRead(topic string) bool {
	if !groupstate.Settled(g.State) {
		return false
	}
	if !slices.ContainsFunc(g.Members, func(m groups.MemberState) bool { return len(m.Owned[topic]) > 0 }) {
		return !diagnose.AssignsAll(g.Assignor) && g.broker.Meta.Load().Partition(topic, 0).Created <= g.knownVersion()
	}
	return slices.ContainsFunc(g.Members, func(m groups.MemberState) bool {
		return len(m.Owned[topic]) > 0 && g.broker.Groups.Status(g.ID, m.ID).Heartbeats()
	})
}

// fetchesAny reports whether a member's latest fetches include part of a topic, however old they are.
func (g group) fetchesAny(m groups.MemberState, topic string) bool {
	return slices.ContainsFunc(m.Owned[topic], func(p int32) bool {
		ok, _ := g.fetches(m, ledger.TopicPartition{Topic: topic, Partition: p}, ledger.Stamp{}, nil)
		return ok
	})
}

// onlyHint advises Only if the group reads some of its subscribed topics, and ignores others that
// make a check fail. advice is a format for the call.
func (g group) onlyHint(fails func(topic string) bool, advice string) []string {
	if g.only != nil { // the test has named these topics itself
		return nil
	}
	ignored, read := g.ignoredTopics()
	ignored = slices.DeleteFunc(ignored, func(topic string) bool { return !fails(topic) })
	if len(ignored) == 0 || len(read) == 0 {
		return nil
	}
	for i, topic := range ignored {
		ignored[i] = display.Name(topic)
	}
	for i, topic := range read {
		read[i] = strconv.Quote(strings.TrimPrefix(topic, g.scope))
	}
	evidence := "does not fetch"
	if g.broker == nil {
		evidence = "has committed nothing for"
	}
	list := func(topics []string) string { return strings.Join(textfmt.Few(topics, "topics"), ", ") }
	call := fmt.Sprintf(g.audience().Pick("Only(%s)", "`only` set to %s"), list(read))
	return []string{fmt.Sprintf("the group subscribes to but %s %s; if that is intended, "+advice, evidence, list(ignored), call)}
}

// limitAdvice is the advice of onlyHint for a check that Only can limit.
const limitAdvice = "limit the check with %s"
