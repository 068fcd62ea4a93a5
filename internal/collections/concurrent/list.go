package concurrent

import (
	"slices"
	"sync"
)

// List holds values in the order in which they were appended. The zero value is empty.
type List[T comparable] struct {
	mu     sync.Mutex
	values []T
}

// Append adds v to the end of l.
func Append[T comparable](l *List[T], v T) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.values = append(l.values, v)
}

// Remove deletes every occurrence of v from l.
func Remove[T comparable](l *List[T], v T) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.values = slices.DeleteFunc(l.values, func(other T) bool { return other == v })
}

// Values returns a copy of l's values.
func Values[T comparable](l *List[T]) []T {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.values)
}

// Take returns l's values and empties it.
func Take[T comparable](l *List[T]) []T {
	l.mu.Lock()
	defer l.mu.Unlock()
	values := l.values
	l.values = nil
	return values
}
