package fault

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/display"
)

// What rules have done so far, for messages.

// Unmatched names the rules that never acted on a request.
func (in *Injector) Unmatched() []string {
	in.rules.mu.Lock()
	names := slices.Clone(in.rules.idle)
	in.rules.mu.Unlock()
	for _, r := range in.rules.all() {
		r.mu.Lock()
		if r.live.Load() && !r.Internal && !r.Optional && r.Scope == nil && r.acted == 0 {
			names = append(names, in.idleRule(r))
		}
		r.mu.Unlock()
	}
	return names
}

// idleRule says of a rule that it never acted, why as far as that is known, and where it is. With r.mu held.
func (in *Injector) idleRule(r *Rule) string {
	text := in.whyIdle(r)
	if r.At != "" {
		text += "; the rule is at " + r.At
	}
	return text
}

// WhyIdle says of a rule that it has not acted, and why as far as that is known; "" where it has.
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
	if r.matched > r.After {
		return text + ": its function passed every request on; add Optional() if that is intended"
	}
	if r.Scope != nil {
		text += " that carries a name of its scope"
	}
	if r.matched > 0 {
		text = fmt.Sprintf("%s: %d matched, all skipped by After(%d)", text, r.matched, r.After)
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
	count, recent := in.Journal.Requests(journal.RequestQuery{Key: r.Key})
	if count == 0 && len(in.Backlog(r.Senders())) > 0 {
		return fmt.Sprintf("%s: no %s has arrived", text, r.Key)
	}
	if count == 0 {
		return fmt.Sprintf("%s: no client sent %s", text, r.Key)
	}
	of := ""
	if r.Group != "" {
		of = fmt.Sprintf(", for groups %q", journal.FewOf(recent, func(e *journal.RequestEntry) string { return e.Group }))
	}
	return fmt.Sprintf("%s: %d %s came, from %s%s, and none matched", text, count, r.Key, journal.ClientsOf(recent), of)
}

// RulesThatActed tells of them in their order, for messages. Those that only look, and holds, which tell of themselves, are left out.
func (in *Injector) RulesThatActed() (told []string) {
	for _, r := range in.rules.all() {
		if a := &r.Action; !r.live.Load() || a.Observe != nil || a.Before != nil || a.Hold != nil || a.HoldReply != nil {
			continue
		}
		switch n := r.Acted(); {
		case n == 1:
			told = append(told, r.Name+" has acted on 1 request")
		case n > 1:
			told = append(told, fmt.Sprintf("%s has acted on %d requests", r.Name, n))
		}
	}
	return told
}

// NoteEnd notes, for who reads a timeline, that the test ends: these holds are released and all pauses lifted, so that what comes is not what the test saw. Where there are none it
// notes nothing. From off the loop.
func (in *Injector) NoteEnd(how groups.EventKind, holds []string, scope *Scope) {
	all := holds
	if scope == nil { // a scope ends only its own pauses
		all = append(in.pauses.names(), holds...)
	}
	if len(all) == 0 {
		return
	}
	all, more := display.First(all)
	in.Loop.Do(func() { in.Journal.Record(how, "", "released "+strings.Join(all, ", ")+more) })
}
