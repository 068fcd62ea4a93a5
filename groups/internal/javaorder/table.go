// Package javaorder reproduces the iteration order of the hash tables in Kafka's group
// coordinator. That order shows in assignments, in responses and in the log.
package javaorder

import (
	"iter"

	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
)

// Table is a map that iterates like the coordinator's state tables: by the top bits of Spread, and
// newest first within a slot. It doubles above 4/3 entries per slot and never shrinks. The zero
// value is empty. It has functions in place of methods, for the reason that package concurrent gives.
type Table[K Key, V any] struct {
	slots []*entry[K, V] // empty, or of length 1 << (64-shift)
	shift int
	n     int
}

// Spread returns the Fibonacci hash of a Java hash code.
func Spread(hash int32) uint64 { return uint64(int64(hash)) * 0x9e3779b97f4a7c15 }

// Key is the key type of a Table.
type Key interface{ string | int32 }

type entry[K Key, V any] struct {
	key   K
	value V
	next  *entry[K, V]
}

func hashCode[K Key](key K) int32 {
	switch key := any(key).(type) {
	case string:
		return javatext.HashCode(key)
	case int32:
		return key
	}
	panic("unreachable: Key has no other types")
}

// slot returns the head of the linked list for a key's slot. t.slots must not be empty.
func slot[K Key, V any](t *Table[K, V], key K) **entry[K, V] {
	return &t.slots[Spread(hashCode(key))>>t.shift]
}

// link returns the link that points to a key's entry. If the key is absent, it returns the nil link
// at the end of the slot's list.
func link[K Key, V any](t *Table[K, V], key K) **entry[K, V] {
	e := slot(t, key)
	for *e != nil && (*e).key != key {
		e = &(*e).next
	}
	return e
}

// Get returns the value of a key.
func Get[K Key, V any](t *Table[K, V], key K) (v V, ok bool) {
	if t.n == 0 {
		return v, false
	}
	if e := *link(t, key); e != nil {
		return e.value, true
	}
	return v, false
}

// Reserve makes room for one more entry. Kafka does this on every store, even for an existing key.
func Reserve[K Key, V any](t *Table[K, V]) {
	switch {
	case len(t.slots) == 0:
		t.slots, t.shift = make([]*entry[K, V], 2), 63
	case (t.n+1)*3 > len(t.slots)*4:
		grow(t)
	}
}

// Set stores a value. An existing key keeps its position.
func Set[K Key, V any](t *Table[K, V], key K, v V) {
	Reserve(t)
	if e := *link(t, key); e != nil {
		e.value = v
		return
	}
	t.n++
	head := slot(t, key)
	*head = &entry[K, V]{key, v, *head}
}

// grow doubles the table. Entries that share a new slot keep their relative order.
func grow[K Key, V any](t *Table[K, V]) {
	old := t.slots
	t.slots, t.shift = make([]*entry[K, V], 2*len(old)), t.shift-1
	for _, e := range old {
		for e != nil {
			next := e.next
			e.next = nil
			*link(t, e.key) = e
			e = next
		}
	}
}

// Remove deletes a key.
func Remove[K Key, V any](t *Table[K, V], key K) {
	if t.n == 0 {
		return
	}
	if e := link(t, key); *e != nil {
		*e = (*e).next
		t.n--
	}
}

// All iterates in Kafka's order. The table must not change during the iteration.
func All[K Key, V any](t *Table[K, V]) iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		for _, e := range t.slots {
			for ; e != nil; e = e.next {
				if !yield(e.key, e.value) {
					return
				}
			}
		}
	}
}

// Len returns the number of entries.
func Len[K Key, V any](t *Table[K, V]) int { return t.n }
