package ledger

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Finding is one reason for an assertion to fail.
type Finding struct {
	At     time.Time
	Client string
	Text   string
	// Topic is empty for a double owner, and for omitted findings of several topics.
	Topic string
	// Uncertain means that the ledger cannot decide. Text gives the reason and the fix.
	Uncertain bool
	// Pending means that the owner's next fetch may remove an uncertain finding.
	Pending bool
	// Repeat means that handlers have reported the records more than once.
	Repeat bool
	// HandledLate means that handlers have reported all of a commit's records, but some only after it.
	HandledLate bool
	// Backwards means that a commit has moved the offset backwards.
	Backwards bool
	// AtLatest means that a group without a commit skipped records by starting at the log end.
	AtLatest bool
	// BySeek means that an owner moved to the log end without having asked for its committed offset. It
	// has therefore made no offset reset.
	BySeek bool
}

// findings keeps the first maxFindings findings and counts the rest.
type findings struct {
	kept    []Finding
	omitted int
	last    Finding
}

func (f *findings) add(all ...Finding) {
	for _, one := range all {
		one.Pending = false // it will not be evaluated again
		if len(f.kept) < maxFindings {
			f.kept = append(f.kept, one)
		} else {
			if f.omitted++; f.omitted > 1 && one.Topic != f.last.Topic {
				one.Topic = ""
			}
			f.last = one
		}
	}
}

func (f *findings) list() []Finding {
	all := slices.Clone(f.kept)
	if f.omitted > 0 {
		last := f.last
		if f.omitted > 1 {
			last.Text += fmt.Sprintf(" (and %d more before it)", f.omitted-1)
		}
		all = append(all, last)
	}
	return all
}

// DoubleOwners returns each assignment of a partition that another member still owned.
func (g *Group) DoubleOwners() []Finding { return g.doubles.list() }

// Skipped returns each time an owner moved past records that the group has not received.
func (g *Group) Skipped() []Finding { return g.collect(g.skips.list(), (*account).skipFindings) }

// UnsafeCommits returns the commits by members that can lose or repeat records.
func (g *Group) UnsafeCommits() []Finding {
	return g.collect(g.commits.list(), (*account).commitFindings)
}

func (g *Group) collect(closed []Finding, of func(*account) []Finding) []Finding {
	all := closed
	for _, tp := range sortedPartitions(g.accounts) {
		a := g.accounts[tp]
		a.p.mu.Lock()
		all = append(all, ofTopic(tp.Topic, of(a))...)
		a.p.mu.Unlock()
	}
	sortByTime(all)
	return g.only.filter(all)
}

func sortByTime(all []Finding) {
	sorted.Stable(all, func(a, b Finding) int { return a.At.Compare(b.At) })
}

func (a *account) sharedIDText(client Client) string {
	return fmt.Sprintf("cannot attribute the fetches of %s: several consumers use the client ID %.100q; "+
		"give each consumer its own client.id", a.label(), client.id())
}

// unattributedText explains why the partition's latest unattributed fetch does not count for the
// given client.
func (a *account) unattributedText(client Client) string {
	if a.p.unattributed.client == client {
		return a.sharedIDText(client)
	}
	return fmt.Sprintf("cannot attribute the fetches of %s: client %.100q owns it, but client %.100q "+
		"fetches it; if they are one consumer, use the same client.id to join and to fetch",
		a.label(), client.id(), a.p.unattributed.client.id())
}
