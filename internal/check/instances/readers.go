package instances

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// position is where a reader without a group is in one or more partitions of a topic.
type position struct {
	topic            string
	start, next, end int64
	afterRecords     bool // records lie before start
	endsWithMarker   bool
}

// positions holds the partitions that have each position.
type positions map[position][]int32

// readers returns the positions of the scope's processes and connected clients that read without a group.
func (s Source) readers() map[journal.ClientKey]positions {
	all := map[journal.ClientKey]positions{}
	meta := s.Servers.Meta.Load()
	for _, topic := range meta.VisibleTopics(s.Scope) {
		for _, p := range meta.Topic(topic).Partitions {
			for _, r := range p.Deliveries.Standalone() {
				// Any test's client may read a topic without a prefix.
				isOwnClient := r.Process == "" && r.Connected && strings.HasPrefix(topic, s.Scope)
				if !isOwnClient && !s.hasProcess(r.Process) {
					continue
				}
				key, at := journal.ClientKey{Name: r.Name, Process: r.Process}, positionIn(p, r)
				if all[key] == nil {
					all[key] = positions{}
				}
				all[key][at] = append(all[key][at], p.Index)
			}
		}
	}
	return all
}

func (s Source) hasProcess(fullName string) bool {
	return slices.ContainsFunc(s.Processes, func(p Process) bool { return p.FullName == fullName })
}

func positionIn(p *metadata.Partition, r ledger.Standalone) position {
	at := position{topic: p.Topic, start: r.Start, next: r.Next}
	p.WithLock(func(l metadata.Locked) {
		at.end = l.Log().End()
		for range l.LedgerView().Records(ledger.Span{To: r.Start}) {
			at.afterRecords = true
			break
		}
		for last := range l.Log().Batches(at.end - 1) {
			at.endsWithMarker = last.Control()
		}
	})
	return at
}

// rank is lowest for the positions at which a healthy reader is least often.
func (p position) rank() int {
	return slices.Index([]bool{p.afterRecords, p.next < p.end, p.endsWithMarker, p.end > 0, true}, true)
}

func (all positions) lines() (lines []string) {
	omitted := 0
	for _, p := range sorted.KeysFunc(all, func(a, b position) int {
		return cmp.Or(a.rank()-b.rank(), strings.Compare(a.topic, b.topic), cmp.Compare(all[a][0], all[b][0]))
	}) {
		if len(lines) == maxPositions {
			omitted += len(all[p])
			continue
		}
		lines = append(lines, fmt.Sprintf("it reads %s %s without a group: %s", display.Name(p.topic), textfmt.Ranges(all[p]), p))
	}
	if omitted > 0 {
		lines[maxPositions-1] += " (… and " + textfmt.Count(omitted, "more partition") + ")"
	}
	return lines
}

func (p position) String() string {
	text := fmt.Sprint("it started at offset ", p.start)
	if p.afterRecords {
		text += ", after earlier records,"
	}
	if p.next < p.end {
		text += fmt.Sprintf(" and is at offset %d; the log ends at %d", p.next, p.end)
	} else {
		text += fmt.Sprintf(" and is at the end, offset %d", p.next)
	}
	if p.endsWithMarker {
		text += fmt.Sprintf("; offset %d holds only a transaction marker", p.end-1)
	}
	return text
}
