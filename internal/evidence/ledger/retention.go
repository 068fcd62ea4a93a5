package ledger

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// This file releases the state of deleted groups and topics.

// tombstone describes a group that is listed in Ledger.deleted.
type tombstone struct {
	entries int  // in Ledger.deleted
	revived bool // the group has been created again
}

// retainDeleted keeps a deleted group's findings until maxDeletedGroups more have been deleted.
func (l *Ledger) retainDeleted(id string) {
	if _, reported := l.reports.Load(id); !reported && l.groups[id] == nil {
		return
	}
	l.tombstones[id] = tombstone{entries: l.tombstones[id].entries + 1}
	if l.deleted = append(l.deleted, id); len(l.deleted) <= maxDeletedGroups {
		return
	}
	old := l.deleted[0]
	l.deleted[0], l.deleted = "", l.deleted[1:]
	t := l.tombstones[old]
	if t.entries--; t.entries > 0 {
		l.tombstones[old] = t
		return
	}
	if delete(l.tombstones, old); t.revived {
		return
	}
	if g := l.groups[old]; g != nil {
		g.closeAccounts() // a transaction can end after its group was deleted
		for name := range g.topics {
			g.forgetTopic(name)
		}
		delete(l.groups, old)
	}
	l.forgetReports(old)
}

// revive records that a group exists.
func (l *Ledger) revive(id string) {
	if t, ok := l.tombstones[id]; ok && !t.revived {
		l.tombstones[id] = tombstone{t.entries, true}
	}
}

// closeDeletedAccounts closes the accounts on earlier topics of this name. An account keeps its
// partition's log in memory, and a group without owners or offsets gets no event for the deletion.
func (l *Ledger) closeDeletedAccounts(topic string) {
	open := l.accounts[topic]
	// Only the order within each group matters: it is the order of the group's findings.
	for _, a := range sorted.KeysFunc(open, func(a, b *account) int { return a.tp.Compare(b.tp) }) {
		exists := false
		l.env.WithPartition(a.tp, func(p *Partition, _ Log) { exists = p == a.p })
		if !exists {
			open[a].closeAccount(a.tp)
		}
	}
}

// minFold is the lowest number of new partitions for which a group looks for those of deleted topics.
const minFold = 128

// folded is what remains of a group's reports of deleted partitions. No report can reach those,
// so their findings are final.
type folded struct {
	lapses, repeats findings
	marked          bool             // as in handlerReports
	partitions      []TopicPartition // the latest, oldest first
	incomplete      bool             // partitions has lost entries
	nextAt          int              // the number of partitions beyond minFold at which to fold again
}

func (l *Ledger) foldDeletedPartitions(group string, r *reports) {
	r.mu.Lock()
	var all []*handlerReports
	if len(r.partitions) >= minFold+r.folded.nextAt {
		all = slices.Clone(r.partitions)
	}
	r.mu.Unlock() // a partition's lock is taken first
	if all == nil {
		return
	}
	deleted := slices.DeleteFunc(all, func(h *handlerReports) (exists bool) {
		l.env.WithPartition(h.tp, func(p *Partition, _ Log) {
			p.mu.Lock()
			defer p.mu.Unlock()
			exists = p.reportsByGroup[group] == h
		})
		return exists
	})
	r.fold(deleted)
}

func (r *reports) fold(deleted []*handlerReports) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := &r.folded
	for _, h := range deleted {
		h.forgotten.Store(true)
		repeats, marked := h.repeatFindings()
		f.lapses.add(h.findings()...)
		f.repeats.add(repeats...)
		f.marked, f.partitions = f.marked || marked, append(f.partitions, h.tp)
		for i, u := range r.unknown {
			r.unknown[i].folded = u.folded || u.tp == h.tp
		}
	}
	// All of the latest deletion are kept, because handlers may still be busy with its records.
	if extra := len(f.partitions) - max(maxDeletedPartitions, len(deleted)); extra > 0 {
		f.partitions, f.incomplete = slices.Delete(f.partitions, 0, extra), true
	}
	r.partitions = slices.DeleteFunc(r.partitions, func(h *handlerReports) bool { return h.forgotten.Load() })
	f.nextAt = 2 * len(r.partitions)
}
