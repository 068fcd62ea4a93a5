package diagnose

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// missingRecords explains why records may not have reached a topic. inputs are the groups' topics.
func (c Cluster) missingRecords(topic string, inputs map[string]bool) []Cause {
	var letters []string
	c.Broker.Loop.Inspect(func() { letters = c.Broker.Shares.LetterProblems(topic) })
	all := []Cause{Certain.Of("partitions", letters...), c.partlyRead(topic, inputs)}
	n, recent := c.Broker.Journal.Requests(journal.RequestQuery{Key: wire.Produce, VisibleTo: c.Scope})
	if n == 0 {
		return append(all, Background.Of("", "no client has sent a Produce; "+c.Broker.Journal.Senders(c.Scope)))
	}
	if n := c.latestByTopic(journal.RecordsNotStored)[topic].Count; n > 0 {
		all = append(all, Certain.Of("", discardedText(topic, n)))
	}
	arrived := fmt.Sprintf("%d Produce request(s) arrived, for any topic, from %s", n, journal.ClientsOf(recent))
	return append(all, Background.Of("", arrived), c.writtenInstead(topic, inputs))
}

// partlyRead lists the topics of which consumers without a group fetch only some partitions.
func (c Cluster) partlyRead(except string, inputs map[string]bool) Cause {
	var hints []string
	meta := c.Broker.Meta.Load()
	written, _ := meta.ApplicationTopics(c.Scope)
	for _, name := range written {
		var read, unread []int32
		for _, p := range meta.Topic(name).Partitions {
			if start, end, _ := c.Broker.Meta.LogEnds(name, p.Index); p.Fetched.Load() {
				read = append(read, p.Index)
			} else if end > start {
				unread = append(unread, p.Index)
			}
		}
		if name != except && !inputs[name] && len(read) > 0 && len(unread) > 0 {
			hints = append(hints, fmt.Sprintf("no member of a group reads %s, and clients have fetched only %[1]s %s; %[1]s %[3]s has records too", name, textfmt.Ranges(read), textfmt.Ranges(unread)))
		}
	}
	return Possible.Of("topics", hints...)
}

// writtenInstead lists the topics that have records and no reader, while the awaited one has none.
func (c Cluster) writtenInstead(topic string, inputs map[string]bool) Cause {
	meta := c.Broker.Meta.Load()
	written, _ := meta.ApplicationTopics(c.Scope)
	hasReader := func(p *metadata.Partition) bool { return len(p.Deliveries.Standalone()) > 0 }
	others := slices.DeleteFunc(slices.Clone(written), func(other string) bool {
		return inputs[other] || slices.ContainsFunc(meta.Topic(other).Partitions, hasReader)
	})
	if len(others) == 0 || slices.Contains(written, topic) {
		return Cause{}
	}
	text := "records are in other topics: " + quoteSome(others)
	if slices.ContainsFunc(others, func(other string) bool { return c.mayMean(other, topic) }) {
		text += fmt.Sprintf(" (here it is %q: is one of them misspelled?)", topic)
	}
	return Background.Of("", text)
}
