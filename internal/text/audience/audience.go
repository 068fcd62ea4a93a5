// Package audience selects the wording of messages that advise a call. The users of the command
// test in any language, so they cannot follow advice that names the Go API.
package audience

// Audience describes the readers of a cluster's messages.
type Audience uint8

// The audiences.
const (
	Go          Audience = iota // tests that use the Go API
	AnyLanguage                 // users of the command, its HTTP API and the Python package
)

// Pick returns the text for the audience. anyLanguage may name only flags, and the fields that the
// HTTP API and the Python package share. Pick a format before users' names are filled in.
func (a Audience) Pick(inGo, anyLanguage string) string {
	if a == Go {
		return inGo
	}
	return anyLanguage
}
