package textfmt

import "context"

// Harmless is a kind of warning that cannot change a test's result. The command combines such
// warnings in one line, with each kind as the heading of a list of names. The mark is in the context
// of a log record, so other handlers print the warning like any other.
type Harmless string

// The kinds of harmless warnings.
const (
	IgnoredSetting Harmless = "settings that Kafka or its image ignores too"
	UnusedSetting  Harmless = "settings without effect on what is served"
	UnsetVariable  Harmless = "unset variables that only other services need"
	Unpublished    Harmless = "served without a published port"
)

// HarmlessMark is what remains of a warning in the combined line.
type HarmlessMark struct {
	Kind Harmless
	Name string
}

type harmlessKey struct{}

// About returns the context with which to log a warning about a name.
func (k Harmless) About(name string) context.Context {
	return context.WithValue(context.Background(), harmlessKey{}, HarmlessMark{k, name})
}

// HarmlessMarkOf returns the mark of a log record's context.
func HarmlessMarkOf(ctx context.Context) (m HarmlessMark, ok bool) {
	m, ok = ctx.Value(harmlessKey{}).(HarmlessMark)
	return m, ok
}
