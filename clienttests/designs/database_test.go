//go:build long

package designs

import (
	"slices"
	"sync"
	"time"
)

// A database has a row for each input. It outlasts the instances.
type database struct {
	mu     sync.Mutex
	rows   map[string]bool
	unsent []*outboxRow
}

type outboxRow struct {
	message
	leasedUntil time.Time
}

func newDatabase() *database { return &database{rows: map[string]bool{}} }

// insert ignores an input that the database already has.
func (db *database) insert(m message) {
	db.mu.Lock()
	defer db.mu.Unlock()
	if !db.rows[string(m.value)] {
		db.rows[string(m.value)] = true
		db.unsent = append(db.unsent, &outboxRow{message: outputOf(m)})
	}
}

func (db *database) count(value []byte) int {
	db.mu.Lock()
	defer db.mu.Unlock()
	if db.rows[string(value)] {
		return 1
	}
	return 0
}

// claim returns unsent rows, and hides them from other calls for the time of the lease.
func (db *database) claim(lease time.Duration) (rows []*outboxRow) {
	const maxRows = 50
	db.mu.Lock()
	defer db.mu.Unlock()
	now := time.Now()
	for _, row := range db.unsent {
		if len(rows) < maxRows && !now.Before(row.leasedUntil) {
			row.leasedUntil = now.Add(lease)
			rows = append(rows, row)
		}
	}
	return rows
}

func (db *database) remove(sent []*outboxRow) {
	db.mu.Lock()
	defer db.mu.Unlock()
	db.unsent = slices.DeleteFunc(db.unsent, func(row *outboxRow) bool { return slices.Contains(sent, row) })
}
