package metadata

import (
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// This file tells the journal what a log has discarded.

// noteDiscard completes and records a discard. The caller holds p.mu.
func (p *Partition) noteDiscard(d journal.Discard) {
	// The coordinators report what their own records stood for.
	if protocol.IsInternal(p.Topic) {
		return
	}
	d.At, d.Topic, d.Partition = p.store.Clock.Now(), p.Topic, p.Index
	if d.Kind == journal.RecordsDeleted || d.Kind == journal.RecordsCompacted {
		d.SentTo = p.Deliveries.Recipients(d.Offsets.To)
	}
	p.store.Journal.Discards.Add(d)
}

// noteDeleted records the offsets between an earlier log start and the present one, if there are any.
// by names what has deleted them. The caller holds p.mu.
func (p *Partition) noteDeleted(oldStart int64, by string) {
	if start := p.log.LogStart(); start > oldStart {
		p.noteDiscard(journal.Discard{Kind: journal.RecordsDeleted, Offsets: ledger.Span{From: oldStart, To: start}, Reason: by})
	}
}

// Deleter is what has asked for a deletion.
type Deleter struct {
	Name   string // for messages
	IsTest bool   // assertions do not count the records
}

// UpdateStart is Update for a function that deletes the oldest records.
func (p *Partition) UpdateStart(by Deleter, fn func(*partitionlog.Log) wire.Code) wire.Code {
	return p.Update(func(l *partitionlog.Log) wire.Code {
		defer p.noteDeleted(l.LogStart(), by.Name)
		if by.IsTest {
			defer p.beginClearing()()
		} else {
			defer p.beginRemoval()()
		}
		return fn(l)
	})
}

// retentionText names retention and its limits, for noteDeleted.
func retentionText(c partitionlog.Config) string {
	var limits []string
	if c.RetentionBytes >= 0 {
		limits = append(limits, fmt.Sprint("retention.bytes is ", c.RetentionBytes))
	}
	if c.RetentionMs >= 0 {
		limits = append(limits, fmt.Sprintf("retention.ms is %d, and counts from the records' timestamps", c.RetentionMs))
	}
	return "retention: " + strings.Join(limits, "; ")
}

// byCall describes a call of the Go API or the HTTP API.
func (st *Store) byCall() Deleter {
	return Deleter{Name: st.Audience.Pick("the test", "a request to the HTTP API"), IsTest: true}
}
