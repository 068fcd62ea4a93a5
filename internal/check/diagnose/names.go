package diagnose

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file finds the names that a client or the test has probably misspelled.

// maxTopics is how many topics one hint names.
const maxTopics = 3

// mayMean reports whether a client may have used a name by mistake for the wanted one.
func (c Cluster) mayMean(used, wanted string) bool {
	return !display.SameSeries(used, wanted) && journal.NearName(c.Scope, used, []string{wanted}) != ""
}

// suggestion returns a clause that names a topic with nearly the same name, or "". That includes the
// name with a prefix, unless prefix is "".
func (c Cluster) suggestion(prefix, topic string) string {
	if near := c.Broker.Meta.Load().SimilarTopic(prefix, topic); near != "" {
		return fmt.Sprintf("; did you mean %q?", near)
	}
	return ""
}

// createdByMistake returns the auto-created topics for which there is a suggestion.
func (c Cluster) createdByMistake(prefix string) (all []Finding) {
	for _, l := range c.Broker.Journal.AutoCreated.VisibleTo(c.Scope) {
		if hint := c.suggestion(prefix, l.Topic); hint != "" && c.Broker.Meta.HasTopic(l.Topic) {
			all = append(all, Finding{Kind: SimilarTopic, Topic: l.Topic, ClientID: l.Client,
				Message: fmt.Sprintf("topic %q was created because client %q asked for it%s", l.Topic, l.Client, hint)})
		}
	}
	return all
}

// unknownTopics lists the clients that requested topics that do not exist, other than those in skip.
func (c Cluster) unknownTopics(traces []*broker.ClientTrace, skip map[string]bool) Cause {
	cause := Possible.Of("clients")
	for _, client := range traces {
		topics := slices.DeleteFunc(slices.Clone(client.Unknown), func(topic string) bool { return skip[topic] })
		if len(topics) == 0 {
			continue
		}
		if cause.total++; cause.total > MaxCauses {
			continue
		}
		if missing := c.missingTopics(topics); missing != "" {
			cause.lines = append(cause.lines, fmt.Sprintf("client %q asked for %s", client.Client, missing))
		}
	}
	return cause
}

// missingTopics describes the topics that do not exist, or returns "". Suggesting a name compares
// all topics, so callers use it only for hints that they will show.
func (c Cluster) missingTopics(topics []string) string {
	var parts []string
	n := 0
	for _, topic := range topics {
		if c.Broker.Meta.HasTopic(topic) {
			continue
		}
		if n++; n > maxTopics {
			continue
		}
		parts = append(parts, fmt.Sprintf("topic %q: %s", display.Bounded(topic), c.Broker.Meta.Load().NoTopicText(c.Scope, topic)))
	}
	if more := n - maxTopics; more > 0 {
		parts = append(parts, "and "+textfmt.Count(more, "more topic"))
	}
	return strings.Join(parts, "; ")
}

// ExistingGroups names the groups that exist, for a message about one that does not. It runs on the
// loop.
func (c Cluster) ExistingGroups() string {
	const maxGroups = 20
	ids := slices.DeleteFunc(slices.Clone(c.Broker.Groups.IDs()), func(id string) bool { return !c.isVisible(id) })
	var names []string
	for _, id := range ids[:min(len(ids), maxGroups)] {
		names = append(names, display.Bounded(id))
	}
	switch n := len(ids); {
	case n == 0:
		return "no groups exist"
	case n > maxGroups:
		return fmt.Sprintf("the groups are %q and %d more", names, n-maxGroups)
	}
	return fmt.Sprintf("the groups are %q", names)
}

func quoteSome(names []string) string {
	names, more := display.First(names)
	return fmt.Sprintf("%q%s", names, more)
}
