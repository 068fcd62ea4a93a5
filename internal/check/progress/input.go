package progress

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Input is the records that the test has produced and no client has fetched. It is no lag if the service
// has not started, is rejected by the broker, or reads a misspelled topic. This file and lockouts.go keep the
// waits from passing then.

// UnreadInput describes the scope's processes and consumers that have yet to find its input. It needs the
// embedded broker.
func (c *Checker) UnreadInput() []string {
	wants := slices.Concat(c.fetchedTopics(), c.repeatedLookups())
	for _, g := range c.groups() {
		wants = append(append(wants, g.wants()...), g.autoCreated()...)
	}
	absent := c.reasons(c.unconnectedProcesses)
	if len(absent) == 0 { // both would name a process that cannot log in
		absent = c.lockedOutClients()
	}
	return append(absent, c.missedInput(wants, nil)...)
}

// missesInput is UnreadInput for the consumers that are members of the group, or may be about to join it.
func (g group) missesInput() []string {
	if g.broker == nil || g.only != nil {
		return nil
	}
	isOfOtherGroup := func(w want) bool { return slices.ContainsFunc(g.groups(), w.isOfMember) }
	outsiders := slices.DeleteFunc(g.repeatedLookups(), isOfOtherGroup)
	read, _ := g.topics()
	return g.missedInput(slices.Concat(g.wants(), g.autoCreated(), outsiders), read)
}

// groups returns the groups of the scope.
func (c *Checker) groups() (all []group) {
	for _, id := range c.groupIDs() {
		if g, ok := c.group(id); ok {
			all = append(all, g)
		}
	}
	return all
}

// topicsWithInput returns the sorted topics with a prefix that have input.
func (c *Checker) topicsWithInput(prefix string) (all []string) {
	meta := c.broker.Meta.Load()
	for _, name := range meta.TopicNames() {
		if strings.HasPrefix(name, prefix) && meta.Topic(name).HasInput() {
			all = append(all, name)
		}
	}
	return all
}

// withoutSubscribed deletes the topics that a member in the scope subscribes to, because their input is lag.
func (c *Checker) withoutSubscribed(topics []string) []string {
	if len(topics) == 0 {
		return nil
	}
	for _, g := range c.groups() {
		subscribed := g.subscribed()
		topics = slices.DeleteFunc(topics, func(topic string) bool { return subscribed[topic] })
	}
	return topics
}

// unconnectedProcesses describes the processes that may be the readers of the input in their scope. Their
// time to start counts from their first connection, so that a slow one cannot outlast it.
func (c *Checker) unconnectedProcesses() (all []string) {
	for _, p := range c.broker.Processes.Unstarted() {
		if !c.inScope(p.Scope) || c.waitsForAdmission(p.Name) {
			continue
		}
		hasConnected := !p.ServedAt.IsZero()
		if hasConnected && !c.mayStillReact(p.ServedAt) {
			continue
		}
		switch topics := c.topicsWithInput(p.Scope); {
		case len(topics) == 0:
		case hasConnected:
			all = append(all, process.Starting{Name: p.Name}.String())
		default:
			all = append(all, c.unconnectedText(p, topics))
		}
	}
	return textfmt.Few(all, "processes")
}

func (c *Checker) unconnectedText(p process.Unstarted, topics []string) string {
	pick := c.audience().Pick
	state, remedy := "has never connected to its own address", "give it that address"
	if p.HasDialed {
		state, remedy = "has never got past a connection's handshake and login", "check its security settings"
	}
	if !p.HasFinished {
		remedy += ", or raise " + pick("WaitLimit", "the timeout") + " if it starts slowly"
	}
	return fmt.Sprintf("%s %q %s, and no client has fetched the test's records in %s: %s; if it is not meant to read them, %s instead",
		pick("process", "instance"), display.Bounded(p.Name), state, nameList(topics), remedy, pick("wait with AwaitLag", "wait for a group's lag"))
}

// want is a topic that a consumer has asked for.
type want struct {
	topic  string
	client string // shortened by display.Bounded; "" if the topic's fetches are the only evidence
}

func (w want) isOfMember(g group) bool {
	return slices.ContainsFunc(g.Members, func(m groups.MemberState) bool { return display.Bounded(m.ClientID) == w.client })
}

// wants returns the topics that the members name.
func (g group) wants() (all []want) {
	byTopic := g.asked()
	for _, m := range g.Members {
		for _, topic := range m.Subscribed {
			byTopic[topic] = m.ClientID
		}
	}
	for topic, client := range byTopic {
		all = append(all, want{topic, display.Bounded(client)})
	}
	return all
}

// autoCreated returns the topics that a member's client has had the broker create. franz-go subscribes to
// one only after its next lookup.
func (g group) autoCreated() (all []want) {
	for _, l := range g.broker.Journal.AutoCreated.VisibleTo(g.scope) {
		if w := (want{l.Topic, l.Client}); w.isOfMember(g) {
			all = append(all, w)
		}
	}
	return all
}

// repeatedLookups returns the missing topics that a connected client keeps asking for. franz-go sends
// nothing else until one of its topics exists. A single lookup is usually an admin client's, unless
// that client has fetched.
func (c *Checker) repeatedLookups() (all []want) {
	j := c.broker.Journal
	for _, d := range j.Discards.VisibleTo(c.scope, journal.LookupFailed) {
		isOfScope := c.inScope(d.Topic) || c.inScope(d.Client.Scope)
		if !isOfScope || c.broker.Meta.HasTopic(d.Topic) || !j.Clients.IsConnected(d.Client) {
			continue
		}
		if d.Count > 1 || c.hasFetched(d.Client.Name) {
			all = append(all, want{d.Topic, d.Client.Name})
		}
	}
	return all
}

func (c *Checker) hasFetched(client string) bool {
	return c.broker.Journal.RequestCounter(journal.RequestQuery{Key: wire.Fetch, Client: client, VisibleTo: c.scope})() > 0
}

// fetchedTopics returns the topics that the application has created and fetched. Only that shows a
// consumer without a group.
func (c *Checker) fetchedTopics() (all []want) {
	meta := c.broker.Meta.Load()
	for _, name := range meta.TopicNames() {
		if t := meta.Topic(name); t.ByApplication && c.inScope(name) && t.IsFetched() {
			all = append(all, want{topic: name})
		}
	}
	return all
}

// missedInput describes the wanted topics that are probably misspellings of a topic with input. It ignores
// the input in the topics of read and in those that any member subscribes to, because that input is lag.
func (c *Checker) missedInput(wants []want, read map[string]bool) (found []string) {
	meta := c.broker.Meta.Load()
	wants = slices.DeleteFunc(wants, func(w want) bool {
		t := meta.Topic(w.topic)
		return t != nil && (!t.ByApplication || t.IsWritten())
	})
	if len(wants) == 0 {
		return nil
	}
	unread := slices.DeleteFunc(c.topicsWithInput(c.scope), func(topic string) bool { return read[topic] })
	if len(unread) == 0 {
		return nil
	}
	unread = c.withoutSubscribed(unread)
	for _, g := range c.groups() {
		wants = slices.DeleteFunc(wants, func(w want) bool {
			_, wasDeleted := g.ledger.Ownership.Deletion(w.topic)
			return wasDeleted
		})
	}
	byTopic := map[string]string{}
	for _, w := range wants {
		others := slices.DeleteFunc(slices.Clone(unread), func(other string) bool {
			mayReadBoth := w.client == "" && meta.Topic(other) != nil && meta.Topic(other).IsFetched()
			return mayReadBoth || display.SameSeries(other, w.topic)
		})
		if meant := journal.NearName(c.scope, w.topic, others); meant != "" {
			byTopic[w.topic] = missedInputText(w, meant)
		}
	}
	return textfmt.Few(sorted.ValuesFunc(byTopic, strings.Compare), "topics")
}

func missedInputText(w want, meant string) string {
	who := "a consumer"
	if w.client != "" {
		who = display.OneLine(w.client)
	}
	return fmt.Sprintf("%s asks for the topic %q, which the test has not created and which has no records, "+
		"and no client has fetched the test's records in %q: correct the misspelled name; if both are right, create %[2]q before the consumer starts",
		who, display.Bounded(w.topic), meant)
}
