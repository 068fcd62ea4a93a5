package diagnose

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// denials lists the distinct requests that the authorizer has denied, latest first.
func denials(events []groups.Event) (hints []string) {
	seen := map[string]bool{}
	for _, e := range slices.Backward(events) {
		if e.Kind == journal.EventDenied && !seen[e.Cause] {
			seen[e.Cause] = true
			hints = append(hints, fmt.Sprintf("client %q was denied: %s", display.Bounded(e.ClientID), e.Cause))
		}
	}
	return hints
}

// hiddenTopics lists the topics that ACLs hide from a listing or a regex subscription. kafka-go's
// Writer and a regex consumer never name such a topic in a request, so nothing is denied. A client
// need not see every topic, so only the awaited one makes this a possible cause.
func (c Cluster) hiddenTopics(awaited string) Cause {
	cause := Background.Of("clients")
	if c.Broker.Authorizer == nil {
		return cause
	}
	topics := slices.Concat(c.Broker.Meta.Load().ApplicationTopics(c.Scope))
	if i := slices.Index(topics, awaited); i >= 0 {
		topics = slices.Insert(slices.Delete(topics, i, i+1), 0, awaited)
	}
	for _, l := range c.Broker.Authorizer.FilteredListings(c.Scope, topics) {
		did := "asked for all topics"
		if l.Regex {
			did = "subscribed by regex"
		}
		line := fmt.Sprintf("client %q %s, but the ACLs hide %s from it: %s may not Describe them",
			l.Client, did, quoteSome(l.Hidden), display.Bounded(l.Principal))
		switch {
		case slices.Contains(cause.lines, line): // the client has used several hosts or scopes
		case l.Hidden[0] == awaited:
			cause.rank, cause.lines = Possible, slices.Insert(cause.lines, 0, line)
		default:
			cause.lines = append(cause.lines, line)
		}
	}
	cause.total = len(cause.lines)
	return cause
}
