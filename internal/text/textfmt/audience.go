package textfmt

// Audience describes the readers of a cluster's messages. The users of the command test in any
// language, so they cannot follow advice that names the Go API.
type Audience uint8

// The audiences.
const (
	ForGo          Audience = iota // tests that use the Go API
	ForAnyLanguage                 // users of the command, its HTTP API and the Python package
)

// Requested ends the reason for an event that a control has caused. Under the command, that control
// may come from the web page, without any test.
func (a Audience) Requested() string { return a.Pick("by the test", "on request") }

// Pick returns the text for the audience. anyLanguage may name only flags, and the fields that the
// HTTP API and the Python package share. Pick a format before users' names are filled in.
func (a Audience) Pick(inGo, anyLanguage string) string {
	if a == ForGo {
		return inGo
	}
	return anyLanguage
}
