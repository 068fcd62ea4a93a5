// Package concurrent has channel helpers, and concurrency-safe containers that are cheap to import.
//
// The compiler instantiates all methods of every generic type that an imported type reaches, again
// in each importing package. It follows unexported fields and methods too. A field of type
// atomic.Pointer or sync.Map would therefore be compiled in every package of every user. The generic
// types here have functions in place of methods, which are compiled only where they are called.
//
// An instantiation also gets a wrapper for each method of an interface or embedded field in its type
// argument, so T in a Pointer[T] or an iter.Seq[T] should have few of those.
package concurrent
