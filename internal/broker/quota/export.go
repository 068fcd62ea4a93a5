package quota

import (
	"maps"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Entry holds the quotas of one entity.
type Entry struct {
	Entity map[string]*string // names by entity type; nil is the default entity
	Values map[string]float64
}

// Export returns all quotas under stable keys. It runs on the loop.
func (qm *Manager) Export() map[string]Entry {
	all := map[string]Entry{}
	for key, e := range qm.quotas.entities {
		all[key] = Entry{map[string]*string{}, maps.Clone(e.values)}
		for _, p := range e.parts {
			all[key].Entity[p.kind] = p.name
		}
	}
	return all
}

// Restore sets exported quotas. It runs before the loop starts.
func (qm *Manager) Restore(all []Entry) {
	for _, entry := range all {
		e := &quotaEntity{values: map[string]float64{}}
		for _, kind := range sorted.Keys(entry.Entity) {
			e.parts = append(e.parts, quotaPart{kind, entry.Entity[kind]})
		}
		var ops []quotaOp
		for _, key := range sorted.Keys(entry.Values) {
			ops = append(ops, quotaOp{key: key, value: entry.Values[key]})
		}
		qm.quotas.alter(e, ops)
	}
	sorted.Sort(qm.quotas.order.changed) // so that each start has the same order
	qm.quotas.commit()
	qm.publish()
}
