package diagnose

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// kafka-go's subscription has version 1, but lacks the owned partitions of that version. Its own leader
// accepts that. librdkafka's ignores the member, and a KIP-848 coordinator rejects it.

// malformedText describes the subscription of a client with these traits.
func malformedText(traits clientprofile.Traits) string {
	if traits.Has(clientprofile.OmitsOwnedPartitions) {
		return "a malformed subscription (kafka-go omits the last field of its version)"
	}
	return "a malformed subscription"
}

// malformedFindings returns the first few effects of malformed subscriptions. It runs on the loop.
func (g Group) malformedFindings(s groups.State) (all []Finding) {
	add := func(kind, client, format string, args ...any) {
		f := Finding{Kind: kind, Group: display.Bounded(g.id), ClientID: display.Bounded(client), Message: fmt.Sprintf(format, args...)}
		if len(all) < textfmt.MaxItems {
			all = append(all, f)
		}
	}
	past, _ := g.Broker.Groups.Ledger().Group(g.id)
	rejected := g.Broker.Journal.Unresolved.Of(g.id)
	for _, r := range rejected {
		if r.MalformedSubscription && s.Protocol == groupstate.Consumer && isConversionError(r) {
			add(RejectedRequest, r.ClientID, "client %q cannot join group %q, which uses KIP-848, because it sends %s; give it a group of its own",
				r.ClientID, r.Group, malformedText(r.Traits))
		}
	}
	isUpgrade := func(r journal.RejectedRequest) bool {
		return r.Key == wire.ConsumerGroupHeartbeat && isConversionError(r)
	}
	blocksUpgrade := slices.ContainsFunc(rejected, isUpgrade)
	hasOtherLeader := groupstate.Settled(s) && !past.HasMalformedSubscription(s.Leader)
	for _, m := range s.Members {
		switch {
		case !past.HasMalformedSubscription(m.ID):
		case blocksUpgrade:
			add(RejectedRequest, m.ClientID, "group %q cannot migrate to KIP-848, because member %s sends %s; stop that member first",
				display.Bounded(g.id), g.label(m), malformedText(past.Traits(m.ID)))
		case hasOtherLeader && g.isPassedOver(s, m):
			add(IdleMember, m.ClientID, "member %s of group %q has no partitions: it sends %s, and the leader uses another library; use one library in a group",
				g.label(m), display.Bounded(g.id), malformedText(past.Traits(m.ID)))
		}
	}
	return all
}

// isConversionError reports whether a join has got one of Kafka's errors for a subscription that a
// consumer group cannot decode. They differ between releases.
func isConversionError(r journal.RejectedRequest) bool {
	return r.Code == wire.UnknownServerError || r.Code == wire.InconsistentGroupProtocol || r.Code == wire.GroupIDNotFound
}

// isPassedOver reports whether a member has no partition, although one of its topics has enough for all
// of its readers.
func (g Group) isPassedOver(s groups.State, m groups.MemberState) bool {
	hasEnough := func(name string) bool {
		t := g.Broker.Meta.Load().Topic(name)
		if t == nil {
			return false
		}
		readers, unowned := readersOf(s, name, len(t.Partitions))
		return len(unowned) > 0 || len(t.Partitions) >= len(readers)
	}
	return groupstate.SamePartitions(m.Owned, nil) && slices.ContainsFunc(m.Subscribed, hasEnough)
}

func (g groupFacts) malformedSubscriptions() Cause {
	var lines []string
	for _, f := range g.malformed {
		lines = append(lines, display.OneLine(f.Message))
	}
	return Certain.Of("clients", lines...)
}
