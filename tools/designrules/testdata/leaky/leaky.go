// Package leaky shows both ways in which an importer comes to compile a generic type.
package leaky

type inField[T any] struct{ v T }

func (f *inField[T]) get() T { return f.v }

type inSignature[T any] struct{ v T }

func (s *inSignature[T]) get() T { return s.v }

// Handle reaches two generic types without exporting them.
type Handle struct{ f inField[int] }

func (Handle) unexported() *inSignature[int] { return nil }
