// Package harmless marks the warnings that cannot change a test's result, so that the command can
// combine them in one line. The mark is in the context of a log record, so other handlers
// print such a warning like any other.
package harmless

import "context"

// Kind is the heading of a list of names in the combined line.
type Kind string

// The kinds of harmless warnings.
const (
	IgnoredSetting Kind = "settings that Kafka or its image ignores too"
	UnusedSetting  Kind = "settings without effect on what is served"
	UnsetVariable  Kind = "unset variables that only other services need"
	Unpublished    Kind = "served without a published port"
)

// Mark is what remains of a warning in the combined line.
type Mark struct {
	Kind Kind
	Name string
}

type markKey struct{}

// About returns the context with which to log a warning about a name.
func (k Kind) About(name string) context.Context {
	return context.WithValue(context.Background(), markKey{}, Mark{k, name})
}

// MarkOf returns the mark of a log record's context.
func MarkOf(ctx context.Context) (m Mark, ok bool) {
	m, ok = ctx.Value(markKey{}).(Mark)
	return m, ok
}
