package fault

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file finds the entries of a request that each claim covers.

// coveredBy returns the indexes of the entries that a claim covers. For a claim on the whole
// request, a request without entries counts as one.
func (o *outcome) coveredBy(c *claim) []int {
	req, entries := o.r.Body, o.listEntries()
	if c.coveredIn == req {
		return c.covered
	}
	c.covered, c.coveredIn = nil, req
	if c.rule.Action.Fail == nil || !failsPart(c.rule, o.r) {
		for i := range max(len(entries), 1) {
			c.covered = append(c.covered, i)
		}
		return c.covered
	}
	codeOf := o.in.codesOf(req, []*Rule{o.in.narrow(c.rule, req)})
	failsWholeTopics := listsOnlyTopics(req) && !failsWithinTopic(c.rule, req)
	var e protocol.Resource // it escapes, so one variable serves all entries
	for i := range entries {
		e = entries[i]
		e.OfPartition = e.OfPartition && !failsWholeTopics
		isReachable := c.effect != failsReply || i >= o.inSession // failReply knows only the listed entries
		if isReachable && codeOf(&e) != wire.None {
			c.covered = append(c.covered, i)
		}
	}
	return c.covered
}

// selects reports whether a claim's rule selects an entry that coveredBy has returned.
func (o *outcome) selects(c *claim, entry int) bool {
	return entry >= len(o.entries) || o.in.matchesResource(c.rule, &o.entries[entry])
}

func (o *outcome) listEntries() []protocol.Resource {
	if o.listedIn != o.r.Body {
		o.entries, o.inSession = o.in.entriesOf(o.r, o.hasWaited)
		o.listedIn = o.r.Body
	}
	return o.entries
}

// entriesOf returns the entries that can have their own result in the response to a request. The first
// inSession of them are those of its session, which the request may list too.
func (in *Injector) entriesOf(r *transport.Request, hasWaited bool) (entries []protocol.Resource, inSession int) {
	if incremental(r.Body) {
		var isValid bool
		switch req := r.Body.(type) {
		case *kmsg.FetchRequest:
			entries, isValid = in.Data.SessionPartitions(r.NodeID, req)
		case *kmsg.ShareFetchRequest:
			entries, isValid = in.Shares.SessionPartitions(r.NodeID, req)
		}
		// A fetch that has waited was valid, and has advanced the session's epoch itself.
		if !isValid && !hasWaited { // the response has only the session's error
			return nil, 0
		}
	}
	inSession = len(entries)
	protocol.Filter(r.Body, false, func(e *protocol.Resource) bool {
		topic := in.topicOf(e)
		if topic == nil || !listsOnlyTopics(r.Body) {
			entries = append(entries, *e)
			return false
		}
		for i := range topic.Partitions {
			entries = append(entries, protocol.Resource{OfTopic: true, Topic: e.Topic, ID: e.ID, OfPartition: true, Partition: int32(i)})
		}
		return false
	})
	return entries, inSession
}
