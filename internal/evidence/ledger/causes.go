package ledger

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
)

// This file records the events after which a group was sent records again, or could not get them.

// causes is the part of an account that explains where its owners have started.
type causes struct {
	change  offsetChange // zero once a consumer has committed again
	lastEnd periodEnd
	commit  epochCommit // see NoteCommitEpoch
	rewind  rewind      // zero once the committed offset is back where it was

	resent, missed Finding // the latest of each; Text is "" if there is none
}

// offsetChange is the removal of a committed offset, or its replacement from outside the group.
type offsetChange struct {
	kind     model.EventKind
	at       time.Time
	from, to int64 // to is set for EventCommitted
}

func (c offsetChange) String() string {
	what := "was deleted"
	switch c.kind {
	case model.EventOffsetsExpired:
		what = "expired (offsets.retention.minutes)"
	case model.EventGroupDeleted:
		what = "was deleted with the group"
	case model.EventCommitted:
		what = fmt.Sprintf("was set to %d from outside the group", c.to)
	}
	return fmt.Sprintf("the committed offset %d %s", c.from, what)
}

// rewind is a consumer's commit of a lower offset.
type rewind struct {
	client   string
	from, to int64
}

// noteRewind must be called before a consumer's commit is applied to the account.
func (a *account) noteRewind(e *model.Event, log Log) {
	switch r := &a.causes.rewind; {
	case e.Offset >= r.from && e.Offset >= a.committed:
		*r = rewind{}
	case e.Offset < a.commitBase(log) && a.committed > r.from:
		*r = rewind{e.ClientID, a.committed, e.Offset}
		if r.client == "" && a.last != nil { // the end of a transaction names no client
			r.client = a.last.client.Name
		}
	case e.Offset < a.commitBase(log):
		r.to = min(r.to, e.Offset)
	}
}

// epochCommit is a committed offset with its leader epoch.
type epochCommit struct {
	offset int64
	epoch  int32
}

// NoteCommitEpoch records a commit. epoch is -1 unless it is earlier than the partition's leader epoch.
func (g *Group) NoteCommitEpoch(tp TopicPartition, offset int64, epoch int32) {
	if a := g.accounts[tp]; a != nil {
		a.p.mu.Lock()
		defer a.p.mu.Unlock()
		a.causes.commit = epochCommit{offset, epoch}
	}
}

// followsOldEpoch reports whether the leader epoch of the committed offset explains a start below it. A
// client that finds the end of that epoch before the offset assumes a truncation (KIP-320).
func (a *account) followsOldEpoch(start int64, log Log) bool {
	wasTruncated := a.lost.contains(a.committed - 1) // the client is then right
	hasOldEpoch := a.causes.commit.offset == a.committed && a.causes.commit.epoch >= 0
	if start >= a.committed || !hasOldEpoch || wasTruncated {
		return false
	}
	end := log.EpochEnd(a.causes.commit.epoch)
	return start <= end && end < a.committed
}

// periodEnd is how the latest period has ended.
type periodEnd struct {
	kind   model.EventKind
	client string
}

func (h periodEnd) String() string {
	what := "gave up the partition"
	switch h.kind {
	case model.EventLeft:
		what = "left"
	case model.EventExpired:
		what = "expired"
	case model.EventEvicted, model.EventFenced, model.EventReplaced:
		what = "was " + string(h.kind)
	}
	return fmt.Sprintf("%.100q %s", h.client, what)
}

// noteOffsetChange must be called before an event about offsets is applied to the account.
func (a *account) noteOffsetChange(e *model.Event, log Log) {
	isCommit := e.Kind == model.EventCommitted
	switch {
	case e.Kind == model.EventOffsetsPending || e.Kind == model.EventOffsetsAborted:
	case isCommit && (e.Member != "" || e.Cause != ""): // by a member or a transaction
		a.causes.change = offsetChange{}
		a.noteRewind(e, log)
	case a.committed >= 0 && (!isCommit || e.Offset != a.committed):
		a.causes.change, a.causes.rewind = offsetChange{e.Kind, e.At, a.committed, e.Offset}, rewind{}
	}
}

// keepAccounts handles the cleanup of an expired group. It is still the same group to its application, so
// all that it has received or committed still counts.
func (g *Group) keepAccounts() {
	for _, a := range g.accounts {
		a.p.mu.Lock()
		a.readers = slices.DeleteFunc(a.readers, a.retire)
		a.restartAt(-1)
		for _, client := range a.former {
			a.forgetFormer(client)
		}
		a.p.mu.Unlock()
	}
}

// reopenAccounts replaces the accounts of a group that a request has deleted, for the partitions on which
// it had an offset. It is a new group, but the records of an offset that had expired stay covered.
func (g *Group) reopenAccounts(deletion *model.Event) {
	g.levels = new(seenLevels)
	for _, tp := range sortedPartitions(g.accounts) {
		old := g.accounts[tp]
		old.p.mu.Lock()
		old.noteOffsetChange(deletion, nil) // only a commit needs the log
		p, change, floor, restoredEnd := old.p, old.causes.change, old.floor, old.restoredEnd
		old.p.mu.Unlock()
		g.closeAccount(tp)
		if change.kind == "" {
			continue
		}
		g.withAccount(tp, deletion.Kind, func(a *account, _ Log) {
			if a.p != p { // the topic was deleted and created again
				return
			}
			a.causes.change = change
			if change.kind == model.EventOffsetsExpired {
				a.floor, a.restoredEnd = floor, restoredEnd
			}
		})
	}
}

// explainPosition records why a reader starts at an offset or jumps to it, if that repeats records or
// passes over some that no skip reports.
func (a *account) explainPosition(r *reader, offset int64, log Log) {
	if r.attribution() != own {
		return
	}
	c, sent := &a.causes, a.sent.end()
	for _, other := range a.readers {
		if other.attribution() == own {
			sent = max(sent, other.sent.end())
		}
	}
	finding := func(at time.Time, format string, args ...any) Finding {
		return Finding{At: at, Text: fmt.Sprintf(format, args...)}
	}
	hasRecords := func(s Span) bool { _, ok := firstRecord(log, s); return ok }
	// A later fetch of the period shows what its client does, and not where the group has put it.
	isStart := *a.ownerStart == noStart
	followsChange := isStart && c.change.kind != "" && (a.committed < 0 || offset == a.committed)
	followsCommit := isStart && c.lastEnd.kind != "" && (a.committed < 0 || offset == a.committed)
	deleted := Span{max(a.committed, sent), log.Bounds().From}
	switch again := (Span{offset, sent}); {
	case followsChange && hasRecords(Span{offset, c.change.from}):
		c.resent = finding(c.change.at, "%s, so %s was read again from offset %d", c.change, a.label(), offset)
	case followsChange && a.committed >= 0 && hasRecords(Span{max(c.change.from, sent), offset}):
		c.missed = finding(c.change.at, "%s, so %s was read only from offset %d", c.change, a.label(), offset)
	case isStart && a.followsOldEpoch(offset, log) && hasRecords(Span{offset, a.committed}):
		c.resent = finding(log.Now(), "%s was read again from offset %d, because the commit of offset %d has leader epoch %d, which ends "+
			"at offset %d; a client takes that for a truncation, so commit the leader epoch of the record, or -1",
			a.label(), offset, a.committed, c.commit.epoch, log.EpochEnd(c.commit.epoch))
	case isStart && offset == a.committed && hasRecords(Span{offset, min(sent, c.rewind.from)}):
		c.resent = finding(log.Now(), "%s was read again from offset %d, because %.100q had moved the committed offset back from %d to %d; "+
			"commit the offset after the last handled record, and never a lower one", a.label(), offset, c.rewind.client, c.rewind.from, c.rewind.to)
	case followsCommit && hasRecords(again):
		c.resent = finding(log.Now(), "%s was read again from offset %d, because %s before it committed %s",
			a.label(), offset, c.lastEnd, spans{again})
	case a.committed >= 0 && !deleted.empty():
		c.missed = finding(log.Now(), "%s was read only from offset %d, because %s had been deleted",
			a.label(), offset, spans{deleted})
	}
}

// Resent returns the latest reason why the group was sent records of each partition again.
func (g *Group) Resent() []Finding {
	return g.collect(nil, func(a *account) []Finding { return listed(a.causes.resent) })
}

// Missed returns the latest reason why the group was not sent records of each partition, apart from
// those of [Group.Skipped].
func (g *Group) Missed() []Finding {
	return g.collect(nil, func(a *account) []Finding { return listed(a.causes.missed) })
}

func listed(f Finding) []Finding {
	if f.Text == "" {
		return nil
	}
	return []Finding{f}
}
