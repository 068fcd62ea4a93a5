package diagnose

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/kafka/topicregex"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// This file has the causes that concern every wait that depends on a group.

// badSubscriptions lists members that subscribe to unknown topics, or by a pattern that matches none.
func (g groupFacts) badSubscriptions() Cause {
	var hints []string
	n := 0
	for _, m := range g.state.Members {
		unknown := slices.ContainsFunc(m.Subscribed, func(topic string) bool { return !g.Broker.Meta.HasTopic(topic) })
		matchesNothing := patternUnmatched(m) && g.matchingPartitions(m.SubscribedRegex) == 0
		if !unknown && !matchesNothing {
			continue
		}
		if n++; n > MaxCauses {
			continue
		}
		if unknown {
			hints = append(hints, fmt.Sprintf("%s subscribes to %s", g.label(m), g.missingTopics(m.Subscribed)))
		} else {
			hints = append(hints, fmt.Sprintf("%s subscribes to /%s/, which matches no topic's whole name; %s", g.label(m), display.Name(m.SubscribedRegex), g.Broker.Meta.Load().TopicsText(g.Scope)))
		}
	}
	return Cause{Certain, hints, "members", n}
}

// matchingPartitions returns the number of partitions in the topics that a pattern matches.
func (c Cluster) matchingPartitions(pattern string) (n int) {
	meta := c.Broker.Meta.Load()
	re, err := topicregex.Compile(pattern)
	for _, name := range meta.TopicNames() {
		if err == nil && re.MatchString(name) {
			n += len(meta.Topic(name).Partitions)
		}
	}
	return n
}

// duplicateInstances lists instance IDs that two processes use. Kafka fences the older process.
func (g groupFacts) duplicateInstances() Cause {
	var hints []string
	fenced := map[string]groups.Event{}
	for _, e := range g.events {
		switch {
		case e.Kind == groups.EventReplaced:
			delete(fenced, e.InstanceID)
		case e.Kind == groups.EventFenced && e.InstanceID != "":
			fenced[e.InstanceID] = e
		}
	}
	for _, m := range g.state.Members {
		if e, ok := fenced[m.InstanceID]; ok && e.Member != m.ID {
			hints = append(hints, fmt.Sprintf("two processes have the instance id %q: client %q was fenced at %s, as client %q has taken its place",
				display.Bounded(m.InstanceID), display.Bounded(e.ClientID), g.timeOf(e.At), display.Bounded(m.ClientID)))
		}
	}
	return Possible.Of("instance ids", hints...)
}

// rejectedJoins lists the clients whose latest attempt to join was rejected, latest first.
func (g groupFacts) rejectedJoins(w Wait) Cause {
	var hints []string
	missing := g.missing(w)
	for _, r := range slices.Backward(g.rejected) {
		mayBeMissing := g.lacksMembers(w) && (len(missing) == 0 || slices.Contains(missing, r.ClientID))
		if r.MayHaveJoined && !mayBeMissing {
			continue
		}
		since := "has not joined since"
		if r.MayHaveJoined {
			since = "a client with that ID has joined since"
		}
		text := fmt.Sprintf("client %q was rejected at %s and %s: %s", r.ClientID, g.timeOf(r.At), since, strings.TrimSuffix(r.Cause, "."))
		switch {
		case r.Code == wire.InvalidSessionTimeout:
			text += "; " + g.sessionLimits(r.ClientID)
		case r.Code == wire.UnreleasedInstanceID && g.Broker.Processes.HasUnreleased(g.id):
			text += g.unreleasedAdvice()
		case r.Code == wire.InconsistentGroupProtocol && g.state.Protocol == groupstate.Classic && g.state.Assignor != "":
			text += fmt.Sprintf("; the members use %q", display.Bounded(g.state.Assignor))
		}
		hints = append(hints, display.OneLine(text))
	}
	return Certain.Of("clients", hints...)
}

// unreleasedAdvice returns a clause about the joins that a restarted static KIP-848 member loses.
func (g Group) unreleasedAdvice() string {
	return fmt.Sprintf("; as on Kafka, a restart does not end that member's session, so the service must retry (%d joins are rejected) or be restarted again%s",
		process.RejectedJoins, g.Broker.Audience.Pick(
			", as with RestartOnError(); to skip the error, call Process().Expire() before the restart",
			"; to skip the error, evict the member before the restart"))
}

func (g Group) sessionLimits(client string) string {
	const low, high = "group.min.session.timeout.ms", "group.max.session.timeout.ms"
	limits := g.Broker.Meta.ClusterValues()
	return fmt.Sprintf("its session.timeout.ms must be from %d (%s) to %d (%s)%s",
		limits.Int(low), low, limits.Int(high), high, g.library(client).Spelling(clientprofile.SessionTimeout))
}

// silentMembers lists members that have stopped sending heartbeats and have not expired yet.
func (g groupFacts) silentMembers(w Wait) Cause {
	// An expiry does not help a wait that the remaining members cannot satisfy.
	expiryHelps := !g.lacksMembers(w) && g.live() > 0
	if w.ExactSize {
		expiryHelps = g.live() == w.Size
	}
	return Certain.Of("members", g.describeSilent(g.state.Members, expiryHelps)...)
}

func (g groupFacts) describeSilent(members []groups.MemberState, expiryHelps bool) (hints []string) {
	now := g.Broker.Clock.Now()
	for _, m := range members {
		silence, isSilent := g.silent[m.ID]
		left := m.SessionDeadline.Sub(now)
		if !isSilent || left <= 0 {
			continue
		}
		text := fmt.Sprintf(silence+"; its session expires in %s of broker time", g.label(m), left.Round(time.Millisecond))
		switch {
		case !expiryHelps:
		case g.wasKilledByStop(m): // a skip of time would hide the missing handler
		case g.lastFastForward.After(m.LastHeartbeat):
			text += g.Broker.Audience.Pick("; FastForward must skip that much more", "; fast-forward the clock by that much more")
		default:
			text += g.Broker.Audience.Pick("; use FastForward to skip the wait", "; fast-forward the clock to skip the wait")
		}
		hints = append(hints, text)
	}
	return hints
}

// wasKilledByStop reports whether FatalStops explains why a member has not left.
func (g groupFacts) wasKilledByStop(m groups.MemberState) bool {
	if groupstate.StaysAtClose(g.state, m.InstanceID) {
		return false
	}
	// The members of a program with a fixed address belong to no process.
	end := g.Broker.Processes.EndOf(g.id, m.ID)
	return slices.ContainsFunc(g.Processes, func(p Process) bool {
		isOwner := end != nil && !end.Crashed && end.Process == p.State.FullName
		return p.FatalStop != "" && (isOwner || (end == nil && !p.Connected))
	})
}
