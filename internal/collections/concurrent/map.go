package concurrent

import (
	"sync"
	"sync/atomic"
)

// Map is a sync.Map that is hidden in an interface value, because sync.Map contains a generic type.
// Its methods are not inlined, for the same reason. The zero value is empty.
type Map struct{ m atomic.Value }

func open(m *Map) *sync.Map {
	if m.m.Load() == nil {
		m.m.CompareAndSwap(nil, new(sync.Map))
	}
	return m.m.Load().(*sync.Map)
}

// Load returns the value of a key.
//
//go:noinline
func (m *Map) Load(key any) (value any, ok bool) { return open(m).Load(key) }

// Store sets the value of a key.
//
//go:noinline
func (m *Map) Store(key, value any) { open(m).Store(key, value) }

// LoadOrStore returns the value of a key, after setting it if there is none.
//
//go:noinline
func (m *Map) LoadOrStore(key, value any) (actual any, loaded bool) {
	return open(m).LoadOrStore(key, value)
}

// LoadAndDelete deletes a key and returns its value.
//
//go:noinline
func (m *Map) LoadAndDelete(key any) (value any, loaded bool) { return open(m).LoadAndDelete(key) }

// CompareAndDelete deletes a key if its value is old.
//
//go:noinline
func (m *Map) CompareAndDelete(key, old any) (deleted bool) {
	return open(m).CompareAndDelete(key, old)
}

// Delete deletes a key.
//
//go:noinline
func (m *Map) Delete(key any) { open(m).Delete(key) }

// Clear deletes all keys.
//
//go:noinline
func (m *Map) Clear() { open(m).Clear() }

// Range calls fn for each entry until it returns false.
//
//go:noinline
func (m *Map) Range(fn func(key, value any) bool) { open(m).Range(fn) }
