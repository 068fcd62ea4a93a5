package progress

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/kafka/topicregex"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// patterns caches regex subscriptions, because a wait is evaluated after every change.
type patterns struct {
	compiled map[string]*regexp.Regexp // nil for an invalid one
	matched  map[string][]string       // the topics at version
	version  int64
}

func (p *patterns) match(pattern, topic string) bool {
	re, ok := p.compiled[pattern]
	if !ok {
		if p.compiled == nil {
			p.compiled = map[string]*regexp.Regexp{}
		}
		re, _ = topicregex.Compile(pattern)
		p.compiled[pattern] = re
	}
	return re != nil && re.MatchString(topic)
}

// matching returns the topics that a pattern matches now. On a real cluster it considers only the
// test's own topics, and none if ACLs may hide them from the group.
func (c *Checker) matching(pattern string) []string {
	if pattern == "" {
		return nil
	}
	differs := func(topic string) bool { return !c.patterns.match(pattern, topic) }
	if c.broker == nil {
		return slices.DeleteFunc(c.b.VisibleTopics(), differs)
	}
	p, meta := &c.patterns, c.broker.Meta.Load()
	if p.matched == nil || p.version != meta.Version {
		p.matched, p.version = map[string][]string{}, meta.Version
	}
	topics, ok := p.matched[pattern]
	if !ok {
		topics = slices.DeleteFunc(slices.Clone(meta.TopicNames()), differs)
		p.matched[pattern] = topics
	}
	return topics
}

// Subscribes reports whether a member of a group can be assigned a topic. A member whose
// subscription is unknown can be assigned any.
func (c *Checker) Subscribes(group string, m groups.MemberState, topic string) bool {
	if _, named := slices.BinarySearch(m.Subscribed, topic); named || m.Subscribed == nil && m.Protocol == groupstate.Classic {
		return true
	}
	return m.SubscribedRegex != "" && c.patterns.match(m.SubscribedRegex, topic) && c.maySee(group, m.ID, topic)
}

// maySee reports whether the ACLs let a member's regex match a topic. It assumes so on a real cluster.
func (c *Checker) maySee(group, member, topic string) bool {
	return c.broker == nil || c.broker.Groups.MaySee(group, member, topic)
}

// subscribedByName returns the topics that members name. Some may not exist.
func (g group) subscribedByName() map[string]bool {
	topics := map[string]bool{}
	for _, m := range g.Members {
		for _, topic := range m.Subscribed {
			topics[topic] = true
		}
	}
	return topics
}

// subscribed returns the topics that members name or match. Some may not exist.
func (g group) subscribed() map[string]bool {
	topics := g.subscribedByName()
	for _, m := range g.Members {
		for _, topic := range g.matching(m.SubscribedRegex) {
			if !topics[topic] && g.maySee(g.ID, m.ID, topic) {
				topics[topic] = true
			}
		}
	}
	return topics
}

// topics returns the topics that the group reads: those that members subscribe to or own, and
// those that it read earlier and may return to. ok is false if it has neither a member with
// something to read nor a commit.
func (g group) topics() (topics map[string]bool, ok bool) {
	topics = g.subscribed()
	for _, m := range g.Members {
		for topic := range m.Owned {
			topics[topic] = true
		}
	}
	maps.DeleteFunc(topics, func(topic string, _ bool) bool {
		n, _ := g.b.Partitions(topic)
		return n == 0
	})
	stored := g.storedTopics()
	ok = len(topics)+len(stored) > 0 || (g.ledger != nil && g.ledger.Ownership.LostAllTopics())
	var usage map[string]ownership.Usage
	if g.ledger != nil {
		usage = g.ledger.Ownership.Usage()
	}
	for topic, u := range usage {
		if u == ownership.InUse { // its members are gone, and the group has not settled without them
			topics[topic] = true
		}
	}
	for topic := range stored {
		if usage[topic] != ownership.Unsubscribed || len(g.Members) == 0 { // its next member may read it
			topics[topic] = true
		}
	}
	return topics, ok
}

// storedTopics returns the topics for which the group has committed offsets or share-partitions.
func (g group) storedTopics() map[string]bool {
	topics := map[string]bool{}
	for _, o := range g.Offsets {
		topics[o.Topic] = true
	}
	if g.Protocol == groupstate.Share {
		for topic := range g.broker.Groups.ShardOf(g.ID).SharePartitions(g.ID) {
			topics[topic] = true
		}
	}
	return topics
}

// asked returns the topics that a classic member's client asked for, along with its subscription,
// while they were missing. The value is its client ID. The client may also want to produce to them.
func (g group) asked() map[string]string {
	topics := map[string]string{}
	for _, w := range g.broker.Journal.WantedTopics.All() {
		for _, m := range g.Members {
			subscribed := func(topic string) bool { return slices.Contains(m.Subscribed, topic) }
			if m.Protocol == groupstate.Classic && display.Bounded(m.ClientID) == w.Client && slices.ContainsFunc(w.Beside, subscribed) {
				topics[w.Topic] = m.ClientID
			}
		}
	}
	return topics
}

// lateTopics describes the new topics that a member has asked for and may be about to subscribe to.
func (g group) lateTopics(subscribed map[string]bool) (late []string) {
	if g.broker == nil {
		return nil
	}
	for topic, client := range g.asked() {
		if t := g.broker.Meta.Load().Topic(topic); t != nil && !subscribed[topic] && g.mayStillReact(t.Since) {
			late = append(late, fmt.Sprintf("%s asked for %s before it existed, and may subscribe to it", display.Name(client), display.Name(topic)))
		}
	}
	sorted.Sort(late)
	return late
}

// misspelled describes the members that want a missing topic whose name is nearly that of a topic
// that the group does not read. It applies only if the brokers do not create topics. It ignores
// deleted topics, names of up to three letters, and names that differ only in digits.
func (g group) misspelled() (found []string) {
	if g.broker == nil || g.broker.Meta.ClusterValues().Bool("auto.create.topics.enable") {
		return nil
	}
	meta, read := g.broker.Meta.Load(), g.subscribed()
	for _, w := range g.wants() {
		topic, client := w.topic, w.client
		if _, deleted := g.ledger.Ownership.Deletion(topic); deleted || meta.Topic(topic) != nil {
			continue
		}
		name := strings.TrimPrefix(topic, g.scope)
		var unread []string
		for _, other := range meta.TopicNames() {
			if short, ok := strings.CutPrefix(other, g.scope); ok && !read[other] && !display.SameSeries(short, name) {
				unread = append(unread, short)
			}
		}
		if near := display.NearName(name, unread); near != "" {
			text := fmt.Sprintf("%s wants the topic %q, which does not exist, and the group does not read %q: is it misspelled?",
				display.OneLine(client), display.Bounded(topic), g.scope+near)
			if g.ledger.Ownership.ForgotTopics() {
				text += ownership.ForgotTopicsNote
			}
			found = append(found, text)
		}
	}
	sorted.Sort(found)
	return found
}
