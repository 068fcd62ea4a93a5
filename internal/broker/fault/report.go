package fault

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// This file describes what rules have done, for messages.

// UnmatchedIn describes the rules and controls of a scope, which may be nil, that never acted.
func (in *Injector) UnmatchedIn(scope *Scope) []string {
	in.rules.mu.Lock()
	names, prefix := in.rules.idle, ""
	if scope != nil {
		names, prefix = scope.idle, scope.Prefix
	}
	names = slices.Clone(names)
	in.rules.mu.Unlock()
	for _, r := range in.rules.all() {
		r.mu.Lock()
		if r.live.Load() && r.Scope == scope && r.isUnused() {
			names = append(names, in.describeUnused(r))
		}
		r.mu.Unlock()
	}
	return slices.Concat(names, in.unknownIn(prefix), in.unknownGroupsIn(prefix))
}

// describeUnused describes a rule that never acted, with the likely reason and its source location.
// The caller holds r.mu.
func (in *Injector) describeUnused(r *Rule) string {
	text := in.whyIdle(r) + in.Audience.Pick("", `; a fault that need not act takes "optional": true`)
	if r.At != "" {
		text += "; the rule is at " + r.At
	}
	return text
}

// WhyIdle explains why a rule has not acted, as far as that is known. It returns "" if the rule has
// acted.
func (in *Injector) WhyIdle(r *Rule) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.acted > 0 {
		return ""
	}
	return in.whyIdle(r)
}

func (in *Injector) whyIdle(r *Rule) string {
	text := r.Name + " never acted on a request"
	switch {
	case r.reserved > 0:
		return text + ": a request that it has selected waits at a later rule, and counts only when it has passed that rule"
	case r.hiddenBy != "":
		return text + ": the client got the outcome of " + r.hiddenBy + " instead"
	case r.lostRequest:
		return text + ": a request that it had selected was discarded before it was handled"
	}
	if r.matched > r.After && r.Action.Handle == nil {
		return text + ": the fetches that it selected had no partition that it could fail"
	}
	if r.matched > r.After {
		return text + ": its function passed every request on; add Optional() if that is intended"
	}
	if r.Scope != nil {
		text += " that carries a name of its scope"
	}
	if r.matched > 0 {
		text = fmt.Sprintf(in.Audience.Pick("%s: %d matched, all skipped by After(%d)", "%s: %d matched, all skipped by after=%d"), text, r.matched, r.After)
		if slices.ContainsFunc(in.rules.all(), func(o *Rule) bool {
			return o != r && o.live.Load() && (o.Key == r.Key || o.Key == protocol.AnyKey) && o.Action.ends()
		}) {
			text += "; requests that an earlier rule ends do not count"
		}
		return text
	}
	if t := in.Meta.Load().Topic(r.Topic); r.Topic != "" && t == nil {
		text += fmt.Sprintf("; there is no topic %q", r.Topic)
	} else if t != nil && r.Partition >= 0 && t.Partition(r.Partition) == nil {
		text += "; " + metadata.NoPartition(t, r.Partition).Error()
	}
	if r.Key == protocol.AnyKey {
		return text
	}
	count, recent := in.Journal.Requests(journal.RequestQuery{Key: r.Key, VisibleTo: r.Scope.prefix()})
	if count == 0 && in.HasBacklog(r.Senders()) {
		return fmt.Sprintf("%s: no %s has arrived", text, r.Key)
	}
	if count == 0 {
		return fmt.Sprintf("%s: no client sent %s", text, r.Key)
	}
	if r.failsSession() && !r.Forced {
		return fmt.Sprintf("%s: Kafka returns this error only to a request that continues a session, and the rule has selected none; "+
			"librdkafka, sarama and kafka-go use no fetch sessions; %s sends it anyway", text, in.Audience.Pick("Forced()", `"forced"`))
	}
	of := ""
	if r.Group != "" {
		of = fmt.Sprintf(", for groups %q", journal.FewOf(recent, func(e *journal.RequestEntry) string { return e.Group }))
	}
	return fmt.Sprintf("%s: %d %s came, from %s%s, and none matched", text, count, r.Key, journal.ClientsOf(recent), of)
}

// RulesThatActed describes the rules that have acted, in order, for messages. It omits rules that
// only observe, injected ones, those of other scopes, and holds, which are reported separately.
func (in *Injector) RulesThatActed(scope string) (lines []string) {
	for _, r := range in.rules.all() {
		if a := &r.Action; !r.live.Load() || a.Observe != nil || a.Before != nil || a.Hold != nil || a.HoldReply != nil {
			continue
		}
		switch n := r.Acted(); {
		case r.Injected || !journal.Visible(scope, r.Scope.prefix()):
		case n == 1:
			lines = append(lines, r.Name+" has acted on 1 request")
		case n > 1:
			lines = append(lines, fmt.Sprintf("%s has acted on %d requests", r.Name, n))
		}
	}
	return lines
}

// NoteEnd records in the timeline that the end of the test releases these holds and all pauses.
// That shows a reader that the test never saw the later events. It records nothing if there is
// nothing to release. It must not be called on the loop.
func (in *Injector) NoteEnd(how model.EventKind, holds []string, scope *Scope) {
	all := holds
	if scope == nil { // a scope ends only its own pauses
		all = append(in.pauses.names(""), holds...)
	}
	if len(all) == 0 {
		return
	}
	all, more := display.First(all)
	in.Loop.Do(func() { in.Journal.Record(how, scope.prefix(), "released "+strings.Join(all, ", ")+more) })
}

// location returns the log attribute with a rule's source location. It is empty if there is none.
func location(r *Rule) slog.Attr {
	if r.At == "" {
		return slog.Attr{}
	}
	return slog.String("at", r.At)
}
