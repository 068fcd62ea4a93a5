package transport

import (
	"strings"

	"github.com/fakekafka/fakekafka/internal/concurrent"
)

// FullName returns the name that distinguishes a client from those of other scopes. That is its
// client ID or, for a supervised process, its name with the prefix of its scope. s may be nil.
func (s *Session) FullName(client string) string {
	if s != nil && s.Owner != nil {
		return s.Owner.FullName
	}
	return client
}

// Scope returns the prefix of the scope whose names the session used last, or "". It is safe for
// concurrent use.
func (s *Session) Scope() string {
	if scope := concurrent.Load(&s.scope); scope != nil {
		return *scope
	}
	return ""
}

// SetScope records that the request in progress uses the names of a scope.
func (s *Session) SetScope(scope string) {
	before := s.Scope()
	if scope == before {
		return
	}
	own := strings.Clone(scope)
	concurrent.Store(&s.scope, &own)
	if before == "" && s.ID != 0 { // scripted members share their log
		s.Requests.Claim(own)
	}
}
