// Package directory maps the group IDs of a shard to their groups and offsets. All group types
// share this one namespace.
//
// Invariants:
//   - An ID has at most one [Group].
//   - An entry has a group, offsets, or both.
//   - Requests that write see every change at once. DescribeGroups and ListGroups see a change that
//     has no record only after the shard's next batch. See visibility.go.
package directory

import (
	"iter"
	"maps"

	"github.com/fakekafka/fakekafka/groups/internal/javaorder"
	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Entry holds everything under one group ID.
type Entry struct {
	ID string
	// Group is nil if only offsets are left, and between the records of a conversion.
	Group   Group
	Offsets offsetstore.Store

	hidden  bool  // see Hide
	deleted Group // Group is pending deletion if it equals this; see MarkDeleted
}

// Epoch returns the group's epoch or generation, or 0 if there is no group.
func (e *Entry) Epoch() int32 {
	if e.Group == nil {
		return 0
	}
	return e.Group.Epoch()
}

// Directory holds the entries of a shard.
type Directory struct {
	entries map[string]*Entry
	order   javaorder.Table[string, *Entry] // the same entries, in the order of Kafka's ListGroups

	hidden         []*Entry
	pendingDeletes []pendingDelete
}

// New returns an empty directory.
func New() *Directory { return &Directory{entries: make(map[string]*Entry)} }

// Len returns the number of entries.
func (d *Directory) Len() int { return len(d.entries) }

// IDs returns the group IDs in ascending order.
func (d *Directory) IDs() []string { return sorted.Keys(d.entries) }

// All yields the entries in no particular order.
func (d *Directory) All() iter.Seq[*Entry] { return maps.Values(d.entries) }

// Entry returns the entry of an ID, or nil.
func (d *Directory) Entry(id string) *Entry { return d.entries[id] }

// Group returns the group with this ID, or nil. It includes groups that are hidden or pending
// deletion.
func (d *Directory) Group(id string) Group {
	if e := d.entries[id]; e != nil {
		return e.Group
	}
	return nil
}

// Set stores a group under an ID, in place of any other. The ID's offsets stay.
func (d *Directory) Set(id string, g Group) {
	e := d.entries[id]
	if e == nil {
		e = &Entry{ID: id}
		d.insert(e)
	}
	e.Group = g
}

// Remove removes the group with this ID. The ID's offsets stay.
func (d *Directory) Remove(id string) {
	if e := d.entries[id]; e != nil {
		e.Group = nil
		d.Prune(e)
	}
}

// Prune removes an entry that has neither a group nor offsets.
func (d *Directory) Prune(e *Entry) {
	if e.Group == nil && e.Offsets.Empty() {
		d.remove(e.ID)
	}
}

// Checkpoint returns a function that undoes later calls of Set and Remove for an ID.
func (d *Directory) Checkpoint(id string) (restore func()) {
	e := d.entries[id]
	if e == nil {
		return func() { d.remove(id) }
	}
	g := e.Group
	return func() {
		if d.entries[id] != e {
			d.insert(e)
		}
		e.Group = g
	}
}

func (d *Directory) insert(e *Entry) {
	d.entries[e.ID] = e
	javaorder.Set(&d.order, e.ID, e)
}

func (d *Directory) remove(id string) {
	delete(d.entries, id)
	javaorder.Remove(&d.order, id)
}
