package diagnose

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// earlierEvents lists the events that can explain why a topic lacks records, or has some twice. The
// broker cannot see which input led to a record, so these are possible causes.
func (c Cluster) earlierEvents(w Wait) []Cause {
	missed := c.inputFindings(w.Topic, (*ledger.Group).Missed)
	if w.For != Records { // otherwise the causes of each group include its skips
		missed = append(missed, c.inputFindings(w.Topic, (*ledger.Group).Skipped)...)
	}
	var resent []string
	if w.Mismatch {
		resent = c.inputFindings(w.Topic, (*ledger.Group).Resent)
	}
	return []Cause{
		Possible.Of("partitions", resent...), Possible.Of("partitions", missed...),
		Possible.Of("brokers", c.pastOutages()...),
	}
}

// pastOutages describes the outages that have ended since the scope began. The broker cannot see the
// writes that a client has given up meanwhile.
func (c Cluster) pastOutages() (lines []string) {
	c.Broker.Loop.Inspect(func() {
		for _, o := range c.Broker.Meta.PastOutages() {
			if o.To.After(c.ScopeStart) {
				lines = append(lines, fmt.Sprintf("broker %d was stopped at %s and started again at %s; a write may have failed meanwhile",
					o.Broker, c.timeOf(o.From), c.timeOf(o.To)))
			}
		}
	})
	return lines
}

// inputFindings describes the certain findings of the scope's groups, the latest first. It omits those
// about the awaited topic, whose readers have not caused its records.
func (c Cluster) inputFindings(awaited string, read func(*ledger.Group) []ledger.Finding) (lines []string) {
	var all []ledger.Finding
	c.Broker.Loop.Inspect(func() {
		l := c.Broker.Groups.Ledger()
		ids := slices.Collect(l.Groups())
		sorted.Sort(ids)
		for _, id := range ids {
			if !strings.HasPrefix(id, c.Scope) {
				continue
			}
			past, _ := l.Group(id)
			for _, f := range read(past) {
				if !f.Uncertain && f.Topic != awaited {
					f.Text = fmt.Sprintf("group %s, at %s: %s", display.Name(id), c.timeOf(f.At), display.OneLine(f.Text))
					all = append(all, f)
				}
			}
		}
	})
	sorted.Stable(all, func(a, b ledger.Finding) int { return b.At.Compare(a.At) })
	for _, f := range all {
		lines = append(lines, f.Text)
	}
	return lines
}
