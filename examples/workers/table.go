package workers

import (
	"fmt"
	"slices"
	"sync"
)

// Table stands in for a database table: it survives the crash of a worker.
type Table struct {
	mu           sync.Mutex
	keys, values []string
}

// Append adds a row.
func (t *Table) Append(key, value string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.keys, t.values = append(t.keys, key), append(t.values, value)
}

// Put adds a row unless one has this key.
func (t *Table) Put(key, value string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !slices.Contains(t.keys, key) {
		t.keys, t.values = append(t.keys, key), append(t.values, value)
	}
}

// Has reports whether a row has this key.
func (t *Table) Has(key string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Contains(t.keys, key)
}

// Values returns the values of all rows, sorted.
func (t *Table) Values() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Sorted(slices.Values(t.values))
}

func position(partition int32, offset int64) string { return fmt.Sprintf("%d@%d", partition, offset) }
