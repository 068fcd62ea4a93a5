package concurrent

import "sync/atomic"

// Pointer is an atomic.Pointer without methods. The zero value is nil.
type Pointer[T any] atomic.Pointer[T]

// Load returns the value of p.
func Load[T any](p *Pointer[T]) *T { return (*atomic.Pointer[T])(p).Load() }

// Store sets the value of p.
func Store[T any](p *Pointer[T], v *T) { (*atomic.Pointer[T])(p).Store(v) }

// Swap sets the value of p and returns the previous one.
func Swap[T any](p *Pointer[T], v *T) *T { return (*atomic.Pointer[T])(p).Swap(v) }

// CompareAndSwap sets p to v if its value is old, and reports whether it did.
func CompareAndSwap[T any](p *Pointer[T], old, v *T) bool {
	return (*atomic.Pointer[T])(p).CompareAndSwap(old, v)
}
