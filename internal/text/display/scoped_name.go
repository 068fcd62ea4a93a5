package display

import "strings"

// OtherName returns the other form of a client's name in the scope with this prefix: the short form
// of a full name, or the full form of a short one. Outside a scope it returns the name.
func OtherName(scope, name string) string {
	if short, ok := strings.CutPrefix(name, scope); ok {
		return short
	}
	return scope + name
}
